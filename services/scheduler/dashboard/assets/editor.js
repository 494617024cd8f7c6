// The configuration editor. Unapplied changes survive reloads of the fragment and visits to other pages.

import { describe, fragment } from "./api.js";
import { PREVIEW_TIMEOUT_MS, send } from "./commands.js";
import { create, find, on, render } from "./dom.js";
import { refresh } from "./live.js";

/** Editors with unapplied changes, by the address of their page. @type {Map<string, HTMLElement>} */
const drafts = new Map();

const editor = () => find("#editor", HTMLElement);
const text = () => find("#text", HTMLTextAreaElement);
const review = () => find("#review", HTMLElement);
const edit = () => ({ text: text().value, baseVersion: Number(editor().dataset.base) });

function numberLines() {
    const marked = new Set([...review().querySelectorAll("button")].map(button => button.dataset.line));
    const numbers = text().value.split("\n").map((_, index) => String(index + 1));
    const gutter = find("#gutter", HTMLElement);
    gutter.textContent = numbers.map(number => marked.has(number) ? `▶ ${number}` : number).join("\n");
    gutter.scrollTop = text().scrollTop;
}

async function validate() {
    const progress = create("p", { className: "muted", textContent: "Validating…" });
    review().replaceChildren(progress);
    try {
        const html = await fragment("previews/configuration", PREVIEW_TIMEOUT_MS, edit());
        if (!progress.isConnected) return; // The text has changed since.
        render(review(), html);
        numberLines();
        review().scrollIntoView({ block: "nearest" });
    } catch (error) {
        Object.assign(progress, { className: "notice bad", textContent: `Cannot validate the configuration. ${describe(error)}` });
    }
}

on("rendered", "#app:has(#editor)", () => {
    const draft = drafts.get(location.hash);
    if (draft && draft !== editor()) {
        draft.dataset.keep = editor().dataset.keep;
        editor().replaceWith(draft);
        text().focus();
    }
    numberLines();
});
on("input", "#text", () => {
    if (editor().classList.toggle("changed", text().value !== text().defaultValue)) drafts.set(location.hash, editor());
    else drafts.delete(location.hash);
    review().replaceChildren();
    numberLines();
});
on("scroll", "#text", area => { find("#gutter", HTMLElement).scrollTop = area.scrollTop; });
on("click", "#validate", validate);
on("click", "#rebase", button => {
    editor().dataset.base = button.dataset.base;
    return validate();
});
on("click", "[data-line]", button => {
    const area = text();
    const lines = area.value.split("\n").slice(0, Number(button.dataset.line));
    const end = lines.join("\n").length;
    area.focus();
    area.setSelectionRange(end - (lines.at(-1)?.length ?? 0), end);
    area.scrollTop = lines.length * parseFloat(getComputedStyle(area).lineHeight) - area.clientHeight / 2;
});
on("click", "#discard", async () => {
    if (!confirm("Discard your changes?")) return;
    drafts.delete(location.hash);
    editor().dataset.keep = "";
    await refresh();
});
on("click", "#apply", async button => {
    const [address, applied, area] = [location.hash, editor(), text()];
    area.readOnly = true;
    if (await send(button, find("#review output", HTMLOutputElement), { ...edit(), isForced: "forced" in button.dataset })) {
        drafts.delete(address);
        applied.dataset.keep = "";
        if (location.hash === address) location.hash = "#/configuration";
        await refresh();
    }
    area.readOnly = false;
});
addEventListener("signedout", () => { drafts.clear(); });
addEventListener("beforeunload", event => {
    if (drafts.size > 0) event.preventDefault();
});
