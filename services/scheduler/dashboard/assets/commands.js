// Shows a command's preview, and sends the command when it is confirmed.

import { describe, fragment, HttpError, replyOf, request } from "./api.js";
import { create, find, on, render, toast } from "./dom.js";
import { refresh } from "./live.js";

export const PREVIEW_TIMEOUT_MS = 60000;
const WAIT_SECONDS = 60;
const COMMAND_TIMEOUT_MS = 75000;
const ADVICE_TIMEOUT_MS = 8000;

const dialog = find("#dialog", HTMLDialogElement);
let newestPreview = 0;

/** The body that the server prepared for a confirmation button. @param {HTMLElement} button */
export function fieldsOf(button) {
    /** @type {unknown} */
    const fields = JSON.parse(button.dataset.fields ?? "{}");
    return fields instanceof Object ? fields : {};
}

/** The operation's page shows the result again, with a button for each command that it advises. @param {string} [id] */
function linksTo(id) {
    const href = `#/operation?id=${encodeURIComponent(id ?? "")}`;
    return id ? [Object.assign(document.createElement("a"), { href, textContent: "Show the operation" })] : [];
}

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
    const { tone, text, operation } = await post(button.dataset.path ?? "", { ...fields, requestId: button.dataset.request });
    output.className = `notice ${tone}`;
    output.replaceChildren(text, ...linksTo(operation));
    if (tone === "bad") await linkAdvice(output, text, operation);
    if (tone === "warn") {
        button.textContent = "Retry";
        button.toggleAttribute("disabled", false);
    }
    if (tone === "good" || !output.checkVisibility()) toast(text, tone, linksTo(operation));
    return tone === "good";
}

/**
 * Turns the commands that a refusal advises into buttons.
 * @param {HTMLOutputElement} output @param {string} text @param {string} [operation]
 */
async function linkAdvice(output, text, operation) {
    try {
        render(output, await fragment("previews/text", ADVICE_TIMEOUT_MS, { text }));
        output.append(...linksTo(operation));
    } catch {
        // The plain text is already shown.
    }
}

/** @param {string} path @param {object} body @returns {Promise<{ tone: string, text: string, operation?: string }>} */
async function post(path, body) {
    const retry = "Retry to get the result; the command is not executed twice.";
    try {
        const signal = AbortSignal.timeout(COMMAND_TIMEOUT_MS);
        const response = await request(`api/${path}?wait=${String(WAIT_SECONDS)}`, { signal, body });
        const { code, result = "", reasons = [], operation } = await replyOf(response);
        if (response.status === 202) return { tone: "warn", text: `The command is still in progress. ${retry}`, operation };
        if (path.startsWith("queues/")) return { tone: "good", text: "The message is no longer parked." };
        const shown = path === "config" ? reasons.slice(0, 1) : reasons; // The other lines repeat the preview.
        return { tone: code === 0 ? "good" : "bad", text: `${result}: ${shown.join("\n")}`, operation };
    } catch (error) {
        return error instanceof HttpError && error.status < 500
            ? { tone: "bad", text: `Refused: ${error.message}`, operation: error.reply.operation }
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
    for (const control of dialog.querySelectorAll("#confirm, #assert")) control.toggleAttribute("disabled", true);
    try {
        const html = await fragment(`previews/command${query}`, PREVIEW_TIMEOUT_MS);
        if (current !== newestPreview) return;
        render(dialog, html);
    } catch (error) {
        if (current !== newestPreview) return;
        showText("notice bad", `Cannot simulate the command. ${describe(error)}`);
    }
    if (!document.activeElement?.matches("#dialog select")) find("#dialog select, #assert, #close", HTMLElement).focus();
}

on("click", "[data-preview]", button => {
    showText("empty", "Simulating…");
    if (!dialog.open) dialog.showModal();
    return preview(button.dataset.preview ?? "");
});
on("change", "#dialog select", select => preview(find(`#${select.id}`, HTMLSelectElement).value));
on("change", "#assert", () => find("#confirm", HTMLElement).toggleAttribute("disabled", !find("#assert", HTMLInputElement).checked));
on("click", "#close, #dialog a", () => { dialog.close(); });
on("click", "#confirm", async button => {
    for (const control of dialog.querySelectorAll("select, #assert")) control.toggleAttribute("disabled", true);
    if (await send(button, find("#result", HTMLOutputElement), fieldsOf(button)) && button.isConnected) dialog.close();
    dispatchEvent(new Event("commanded"));
    await refresh();
});
