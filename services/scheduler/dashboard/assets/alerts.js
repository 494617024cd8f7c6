// Adds, tests and removes the alert targets of the cluster.
import { describe, request } from "./api.js";
import { find, on, toast } from "./dom.js";
import { refresh } from "./live.js";

const TIMEOUT_MS = 60000;

/** @param {string} field */
const typed = field => find(`#alert-${field}`, HTMLInputElement).value.trim() || undefined;

/**
 * Returns the target of the response.
 * @param {string} name @param {string} command @param {object} body @returns {Promise<unknown>}
 */
async function change(name, command, body) {
    try {
        const signal = AbortSignal.timeout(TIMEOUT_MS);
        const response = await request(`api/alerts/${encodeURIComponent(name)}/${command}`, { signal, body });
        /** @type {unknown} */
        const targets = await response.json();
        /** @type {unknown} */
        const first = Array.isArray(targets) ? targets[0] : undefined;
        await refresh();
        return first;
    } catch (error) {
        toast(describe(error), "bad", []);
        return undefined;
    }
}

on("submit", "#alert-form", async () => {
    const added = await change(typed("name") ?? "", "add", {
        [find("#alert-type", HTMLSelectElement).value]: typed("destination"),
        smtp: typed("smtp"), from: typed("from"), secret: find("#alert-secret", HTMLInputElement).value || undefined,
        severity: find("#alert-severity", HTMLSelectElement).value,
    });
    if (added) find("#alert-form", HTMLFormElement).reset();
});

on("click", "[data-test-alert]", async ({ dataset: { testAlert = "" } }) => {
    const target = await change(testAlert, "test", {});
    if (target instanceof Object && "response" in target && "isAccepted" in target) {
        toast(`${testAlert}: ${String(target.response)}`, target.isAccepted ? "good" : "bad", []);
    }
});

on("click", "[data-remove-alert]", async ({ dataset: { removeAlert = "" } }) => {
    if (confirm(`Remove the alert target ${removeAlert}?`)) await change(removeAlert, "remove", {});
});
