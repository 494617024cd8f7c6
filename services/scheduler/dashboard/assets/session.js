// Signs all tabs in and out together.

import { describe, isRejection, request } from "./api.js";
import { find, on } from "./dom.js";
import { refresh } from "./live.js";
import { removeToken, storeToken, TOKEN_KEY } from "./token.js";

const SIGN_IN_TIMEOUT_MS = 8000;

/** Reloads the document, so that nothing that the token could read remains in it. */
function endSession() {
    dispatchEvent(new Event("signedout"));
    location.reload();
}

on("submit", "#sign-in", async () => {
    const field = find("#token", HTMLInputElement);
    const token = field.value.trim();
    try {
        await request("api/whoami", { signal: AbortSignal.timeout(SIGN_IN_TIMEOUT_MS), token });
    } catch (error) {
        find("#sign-in-result", HTMLOutputElement).value =
            isRejection(error) ? "This is not a valid token of an operator, responder or observer." : describe(error);
        field.select();
        return;
    }
    field.value = "";
    storeToken(token);
    await refresh();
});
on("click", "#sign-out", () => {
    removeToken();
    endSession();
});
// Only the other tabs receive this event. Its key is null when the storage was cleared.
addEventListener("storage", event => {
    if (event.key !== TOKEN_KEY && event.key !== null) return;
    if (event.newValue === null) endSession();
    else void refresh();
});
