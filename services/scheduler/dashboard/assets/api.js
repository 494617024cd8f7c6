// Requests to the scheduler. The token is sent as a header, never as a cookie, so other sites cannot use it.

import { currentToken } from "./token.js";

/** @typedef {{ detail?: string, result?: string, code?: number, reasons?: string[], problems?: string[], operation?: string }} Reply */

export class HttpError extends Error {
    /** @param {number} status @param {Reply} reply */
    constructor(status, reply) {
        super(reply.detail ?? (reply.reasons ?? reply.problems)?.join("\n") ?? `The server returned status ${String(status)}.`);
        this.status = status;
        this.reply = reply;
    }
}

/**
 * Sends a GET request, or with a body a POST request.
 * @param {string} path
 * @param {{ signal: AbortSignal, body?: object, accept?: string, token?: string }} options
 */
export async function request(path, { signal, body, accept = "*/*", token = currentToken() }) {
    const headers = new Headers({ "Accept": accept, "Content-Type": "application/json" });
    if (token) headers.set("Authorization", `Bearer ${token}`);
    const response = await fetch(path, { signal, headers, cache: "no-store", ...body && { method: "POST", body: JSON.stringify(body) } });
    if (!response.ok) throw new HttpError(response.status, await replyOf(response));
    return response;
}

/** @param {Response} response @returns {Promise<Reply>} */
export function replyOf(response) {
    return response.headers.get("Content-Type")?.includes("json") ? response.json() : Promise.resolve({});
}

/** @param {string} path @param {number} timeoutMs @param {object} [body] */
export async function fragment(path, timeoutMs, body) {
    return (await request(`dashboard/${path}`, { signal: AbortSignal.timeout(timeoutMs), body })).text();
}

/** @param {unknown} error */
export function isRejection(error) {
    return error instanceof HttpError && [401, 403].includes(error.status);
}

/** @param {unknown} error */
export function describe(error) {
    return error instanceof HttpError ? error.message : "The scheduler does not respond.";
}
