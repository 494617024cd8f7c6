// Keeps the API token in local storage, which all tabs of one scheduler share.

/** The path separates clusters that a proxy serves under one host name. */
export const TOKEN_KEY = `quorate.token:${location.pathname}`;
const USED_KEY = `quorate.used:${location.pathname}`;
const IDLE_MAX_MS = 12 * 60 * 60 * 1000;

/** Returns the token, or an empty string, and counts this as a use. */
export function currentToken() {
    const token = localStorage.getItem(TOKEN_KEY);
    if (!token) return "";
    if (Date.now() - Number(localStorage.getItem(USED_KEY)) > IDLE_MAX_MS) {
        rejectToken(token);
        return "";
    }
    localStorage.setItem(USED_KEY, String(Date.now()));
    return token;
}

/** @param {string} token */
export function storeToken(token) {
    localStorage.setItem(USED_KEY, String(Date.now()));
    localStorage.setItem(TOKEN_KEY, token);
}

/**
 * Forgets a token that no longer works, unless another tab has replaced it. Unlike a sign-out, this keeps the tabs' unapplied changes.
 * @param {string} token
 */
export function rejectToken(token) {
    if (token && localStorage.getItem(TOKEN_KEY) === token) localStorage.setItem(TOKEN_KEY, "");
}

export function removeToken() {
    localStorage.removeItem(TOKEN_KEY);
    localStorage.removeItem(USED_KEY);
}
