// Shows a command's preview, and sends the command when it is confirmed.

import { describe, fragment, HttpError, replyOf, request } from "./api.js";
import { create, find, on, render, toast } from "./dom.js";
import { refresh } from "./live.js";

export const PREVIEW_TIMEOUT_MS = 60000;
const WAIT_SECONDS = 60;
const COMMAND_TIMEOUT_MS = 75000;

const dialog = find("#dialog", HTMLDialogElement);
let newestPreview = 0;

/**
 * Sends the command of a confirmation button. A repetition has the same request id, and is not executed again.
 * @param {HTMLElement} button
 * @param {HTMLOutputElement} output
 * @param {object} fields
 * @returns {Promise<boolean>} Whether the command succeeded.
 */
export async function send(button, output, fields) {
    button.toggleAttribute("disabled", true);
    output.className = "notice busy";
    output.value = "Waiting for the result…";
    const { tone, text } = await post(button.dataset.path ?? "", { ...fields, requestId: button.dataset.request });
    output.className = `notice ${tone}`;
    output.value = text;
    if (tone === "warn") {
        button.textContent = "Retry";
        button.toggleAttribute("disabled", false);
    }
    if (tone === "good" || !output.checkVisibility()) toast(text, tone);
    return tone === "good";
}

/** @param {string} path @param {object} body */
async function post(path, body) {
    const retry = "Retry to get the result; the command is not executed twice.";
    try {
        const signal = AbortSignal.timeout(COMMAND_TIMEOUT_MS);
        const response = await request(`api/${path}?wait=${String(WAIT_SECONDS)}`, { signal, body });
        if (response.status === 202) return { tone: "warn", text: `The command is still in progress. ${retry}` };
        const { code, result = "", reasons = [] } = await replyOf(response);
        const shown = path === "config" ? reasons.slice(0, 1) : reasons; // The other lines repeat the preview.
        return { tone: code === 0 ? "good" : "bad", text: `${result}: ${shown.join("\n")}` };
    } catch (error) {
        return error instanceof HttpError && error.status < 500
            ? { tone: "bad", text: `Refused: ${error.message}` }
            : { tone: "warn", text: `The outcome is unknown. ${describe(error)} ${retry}` };
    }
}

/** @param {string} className @param {string} textContent */
function showText(className, textContent) {
    dialog.replaceChildren(create("p", { className, textContent }), create("button", { id: "close", textContent: "Close" }));
}

/** @param {string} query */
async function preview(query) {
    const current = ++newestPreview;
    dialog.querySelector("#confirm")?.toggleAttribute("disabled", true);
    try {
        const html = await fragment(`previews/command${query}`, PREVIEW_TIMEOUT_MS);
        if (current !== newestPreview) return;
        render(dialog, html);
    } catch (error) {
        if (current !== newestPreview) return;
        showText("notice bad", `Cannot simulate the command. ${describe(error)}`);
    }
    find("#target, #close", HTMLElement).focus();
}

on("click", "[data-preview]", button => {
    showText("empty", "Simulating…");
    dialog.showModal();
    return preview(button.dataset.preview ?? "");
});
on("change", "#target", () => preview(find("#target", HTMLSelectElement).value));
on("click", "#close, #dialog a", () => { dialog.close(); });
on("click", "#confirm", async button => {
    const { node, incarnation } = button.dataset;
    dialog.querySelector("#target")?.toggleAttribute("disabled", true);
    if (await send(button, find("#result", HTMLOutputElement), { node, incarnation }) && button.isConnected) dialog.close();
    await refresh();
});
