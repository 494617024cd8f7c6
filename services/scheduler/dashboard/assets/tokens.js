// Adds, expires and revokes the tokens of the cluster.
import { describe, request } from "./api.js";
import { find, on, toast } from "./dom.js";
import { refresh } from "./live.js";

const TIMEOUT_MS = 15000;
const DAY_SECONDS = 86400;

/** @param {string} days */
const lifetime = days => `seconds=${String(Math.round(Number(days) * DAY_SECONDS))}`;

/** Returns the first token of the response. @param {string} name @param {string} command @returns {Promise<unknown>} */
async function change(name, command) {
    try {
        const signal = AbortSignal.timeout(TIMEOUT_MS);
        const response = await request(`api/tokens/${encodeURIComponent(name)}/${command}`, { signal, body: {} });
        /** @type {unknown} */
        const tokens = await response.json();
        /** @type {unknown} */
        const first = Array.isArray(tokens) ? tokens[0] : undefined;
        await refresh();
        return first;
    } catch (error) {
        toast(describe(error), "bad", []);
        return undefined;
    }
}

on("submit", "#token-form", async () => {
    const [days, output] = [find("#token-days", HTMLInputElement).value, find("#token-secret", HTMLOutputElement)];
    const limit = [...find("#token-services", HTMLSelectElement).selectedOptions].map(one => `&service=${encodeURIComponent(one.value)}`);
    const command = `add?role=${find("#token-role", HTMLSelectElement).value}${days && `&${lifetime(days)}`}${limit.join("")}`;
    const name = find("#token-name", HTMLInputElement).value.trim();
    const added = await change(name, command);
    output.value = added instanceof Object && "token" in added ? `The token ${name} is shown only once: ${String(added.token)}` : "";
});

on("click", "[data-expire]", async ({ dataset: { expire = "" } }) => {
    const days = prompt(`For how many more days is ${expire} valid?`, "7")?.trim();
    if (days) await change(expire, `expire?${lifetime(days)}`);
});

on("click", "[data-revoke]", async ({ dataset: { revoke = "" } }) => {
    if (confirm(`Revoke all tokens with the name ${revoke}? This cannot be undone.`)) await change(revoke, "revoke");
});
