// The form of a service or a fence device. Its content survives updates of the page and visits to other pages.

import { describe, fragment } from "./api.js";
import { fieldsOf, PREVIEW_TIMEOUT_MS, send } from "./commands.js";
import { create, find, on, render } from "./dom.js";
import { load } from "./reports.js";

/** @typedef {{ type: string, origin: string | null, attributes: Record<string, string>, resources: Draft[] }} Draft */

/** Forms with unapplied content, by their source. @type {Map<string | undefined, HTMLElement>} */
const drafts = new Map();

const page = () => find("#adding", HTMLElement);
const form = () => find("#service-form", HTMLFormElement);
const review = () => find("#service-review", HTMLElement);

/** @param {Element} part The form, or a resource in it. */
function inputsOf(part) {
    return [...part.querySelectorAll(":scope > .parameters [data-attribute]")]
        .filter(input => input instanceof HTMLInputElement || input instanceof HTMLSelectElement);
}

/** @param {Element} part @returns {Draft} */
function draftOf(part) {
    return {
        type: part.getAttribute("data-type") ?? "",
        origin: part.getAttribute("data-origin"),
        attributes: Object.fromEntries(inputsOf(part).map(input => [input.dataset.attribute ?? "", input.value.trim()])),
        resources: [...part.querySelectorAll(":scope > .resources > .draft-resource")].map(draftOf),
    };
}

/** Withdraws the preview. */
function noteChange() {
    drafts.set(page().dataset.load, page());
    review().replaceChildren();
    offerParents();
}

function offerParents() {
    const parents = document.getElementById("resource-parent");
    if (!(parents instanceof HTMLSelectElement)) return;
    const chosen = parents.value;
    parents.length = 1;
    for (const part of form().querySelectorAll(".draft-resource")) {
        const label = `${part.getAttribute("data-type") ?? ""} ${inputsOf(part)[0]?.value ?? ""}`;
        parents.add(new Option(label, part.id, false, part.id === chosen));
    }
}

on("rendered", "#app:has(#adding)", () => {
    const draft = drafts.get(page().dataset.load);
    if (draft && draft !== page()) page().replaceWith(draft);
});
on("focusin", "#resource-parent", offerParents);
on("input", "#service-form [data-attribute]", noteChange);
on("click", "#add-resource", async button => {
    const [target, result] = [form(), find("#resource-result", HTMLOutputElement)];
    const query = new URLSearchParams({ type: find("#resource-type", HTMLSelectElement).value });
    const parent = document.getElementById(find("#resource-parent", HTMLSelectElement).value) ?? target;
    button.toggleAttribute("disabled", true);
    result.value = "Reading the metadata…";
    try {
        const holder = create("div", {});
        render(holder, await fragment(`previews/resource?${query.toString()}`, PREVIEW_TIMEOUT_MS));
        const first = holder.querySelector("input");
        parent.querySelector(":scope > .resources")?.append(...holder.children);
        result.value = "";
        if (target.isConnected) noteChange();
        first?.focus();
    } catch (error) {
        result.value = `Cannot add the resource. ${describe(error)}`;
    }
    button.toggleAttribute("disabled", false);
});
on("click", ".draft-resource .remove", button => {
    button.closest(".draft-resource")?.remove();
    noteChange();
    find("#resource-type", HTMLSelectElement).focus();
});
on("click", "#reset", () => {
    if (drafts.has(page().dataset.load) && !confirm("Discard your changes?")) return;
    drafts.delete(page().dataset.load);
    return load(page());
});
on("submit", "#service-form", async () => {
    const [target, progress] = [review(), create("p", { className: "muted", textContent: "Validating…" })];
    target.replaceChildren(progress);
    target.focus();
    try {
        const html = await fragment(`previews/service${form().dataset.query ?? ""}`, PREVIEW_TIMEOUT_MS, draftOf(form()));
        if (!progress.parentNode) return; // The form has changed since.
        render(target, html);
        target.scrollIntoView({ block: "nearest" });
    } catch (error) {
        Object.assign(progress, { className: "notice bad", textContent: `Cannot preview the service. ${describe(error)}` });
    }
});
on("click", "#add-service", async button => {
    const [applied, fields] = [page(), document.getElementById("service-form")];
    fields?.toggleAttribute("inert", true);
    if (await send(button, find("#service-review output", HTMLOutputElement), fieldsOf(button))) {
        drafts.delete(applied.dataset.load);
        if (applied.isConnected) location.hash = button.dataset.next ?? "";
    }
    fields?.toggleAttribute("inert", false);
});
addEventListener("signedout", () => { drafts.clear(); });
addEventListener("beforeunload", event => {
    if (drafts.size > 0) event.preventDefault();
});
