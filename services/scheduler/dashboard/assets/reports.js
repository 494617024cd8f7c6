// Loads the parts of a page that are too slow or costly for each update, once when they appear.

import { describe, fragment } from "./api.js";
import { PREVIEW_TIMEOUT_MS } from "./commands.js";
import { create, on, render } from "./dom.js";

/** @type {WeakSet<Element>} */
const requested = new WeakSet();

/** @param {HTMLElement | null} part */
export async function load(part) {
    if (!part) return;
    const progress = create("p", { className: "card empty", textContent: "Asking the cluster…" });
    requested.add(part);
    part.replaceChildren(progress);
    try {
        const html = await fragment(`previews/${part.dataset.load ?? ""}`, PREVIEW_TIMEOUT_MS);
        if (progress.parentNode === part) render(part, html);
    } catch (error) {
        const retry = create("button", { className: "actions", textContent: "Try again" });
        retry.dataset.reload = part.id;
        progress.replaceWith(create("p", { className: "notice bad", textContent: describe(error) }), retry);
    }
}

on("rendered", "#app", app => {
    // Another handler may first replace the part by a draft.
    queueMicrotask(() => {
        const part = app.querySelector("[data-load]");
        if (part instanceof HTMLElement && !requested.has(part)) void load(part);
    });
});
on("click", "[data-reload]", button => load(document.getElementById(button.dataset.reload ?? "")));
addEventListener("commanded", () => void load(document.getElementById("report")));
