// Keeps the page current while its tab is visible.

import { describe, fragment, isRejection, request } from "./api.js";
import { find, localTime, render } from "./dom.js";
import { currentToken, rejectToken } from "./token.js";

/** Loss of freshness raises no event, so the page is also reloaded at this interval. */
const POLL_MS = 5000;
const EVENT_DELAY_MS = 300;
/** Longer than the 5 s for which the status API waits for the database. */
const PAGE_TIMEOUT_MS = 8000;
/** The stream sends a keep-alive every 15 s. */
const STREAM_TIMEOUT_MS = 40000;
/** After an event, wait this many times the last load's duration, to leave a busy scheduler time for recovery. */
const BACKOFF_FACTOR = 4;

const app = find("#app", HTMLElement);
const offline = find("#offline", HTMLElement);
const signIn = find("#sign-in", HTMLFormElement);

/** @type {AbortController | undefined} */
let stream;
/** @type {Date | undefined} */
let updatedAt;
let streamOpenedAt = -Infinity;
let newestLoad = 0;
let isLoading = false;
let hasEvents = false;
let eventDelayMs = EVENT_DELAY_MS;
let timer = 0;

/** Loads the page that the address names. A later call supersedes this one. */
export async function refresh() {
    const load = ++newestLoad;
    const began = performance.now();
    const token = currentToken();
    const [, page = "overview", query = ""] = /^#\/([a-z]+)(\?.*)?$/.exec(location.hash) ?? [];
    clearTimeout(timer);
    isLoading = true;
    hasEvents = false;
    try {
        const html = await fragment(`pages/${page}${query}`, PAGE_TIMEOUT_MS);
        if (load !== newestLoad) return;
        showPage(html);
        void followEvents();
    } catch (error) {
        if (load !== newestLoad) return;
        showFailure(error, token);
    }
    isLoading = false;
    eventDelayMs = Math.min(POLL_MS, Math.max(EVENT_DELAY_MS, (performance.now() - began) * BACKOFF_FACTOR));
    schedule();
}

function schedule() {
    clearTimeout(timer);
    if (!isLoading && !document.hidden && signIn.hidden) timer = setTimeout(() => void refresh(), hasEvents ? eventDelayMs : POLL_MS);
}

function noteEvent() {
    if (hasEvents) return;
    hasEvents = true;
    schedule();
}

/** Any data on the stream triggers a reload, so events need no parsing and none can be missed. */
async function followEvents() {
    if (stream || document.hidden || performance.now() - streamOpenedAt < POLL_MS) return;
    const controller = stream = new AbortController();
    const watch = () => setTimeout(() => { controller.abort(); }, STREAM_TIMEOUT_MS);
    let watchdog = watch();
    streamOpenedAt = performance.now();
    try {
        const reader = (await request("api/events", { signal: controller.signal, accept: "text/event-stream" })).body?.getReader();
        while (reader && !(await reader.read()).done) {
            clearTimeout(watchdog);
            watchdog = watch();
            noteEvent();
        }
    } catch {
        // The reload below reports a lost connection, or opens the next stream.
    }
    clearTimeout(watchdog);
    stream = undefined;
    noteEvent();
}

/** @param {string} html */
function showPage(html) {
    render(app, html);
    updatedAt = new Date();
    app.hidden = false;
    offline.hidden = signIn.hidden = true;
    const prefix = app.querySelector("main.stale") ? "Stale · " : "";
    document.title = `${prefix}${find("h1", HTMLElement).textContent} · ${find("#cluster", HTMLElement).textContent} · Quorate`;
    app.dispatchEvent(new Event("rendered"));
}

/** @param {unknown} error @param {string} token The token of the failed request. */
function showFailure(error, token) {
    const needsToken = isRejection(error);
    app.hidden = offline.hidden = needsToken;
    signIn.hidden = !needsToken;
    document.title = `${needsToken ? "Sign in" : "Connection lost"} · Quorate`;
    if (needsToken) {
        stream?.abort();
        find("#dialog", HTMLDialogElement).close();
        find("#sign-in-result", HTMLOutputElement).value = token ? "Your token is no longer valid. Sign in again." : "";
        rejectToken(token);
        find("#token", HTMLInputElement).focus();
    } else {
        const age = updatedAt ? ` This page shows the state at ${localTime(updatedAt)}.` : "";
        find("#offline-reason", HTMLElement).textContent = `${describe(error)}${age} Retrying; you can also open another scheduler.`;
    }
}

document.addEventListener("visibilitychange", () => {
    if (document.hidden) {
        stream?.abort();
        app.querySelector("main")?.classList.add("stale");
    } else if (signIn.hidden) {
        void refresh();
    }
});
