// Navigation, search and theme.

import "./adding.js";
import "./alerts.js";
import "./tokens.js";
import "./commands.js";
import { find, on } from "./dom.js";
import "./editor.js";
import { refresh } from "./live.js";
import "./reports.js";
import "./session.js";

const THEME_KEY = "quorate.theme";
const SEARCH_DELAY_MS = 120;

const root = document.documentElement;
let searchTimer = 0;

on("submit", "form", (_, event) => { event.preventDefault(); });
on("click", "#theme", () => {
    root.dataset.theme = getComputedStyle(root).colorScheme === "dark" ? "light" : "dark";
    localStorage.setItem(THEME_KEY, root.dataset.theme);
});
on("click", "#dismiss", button => button.parentElement?.replaceChildren());
on("click", "a[href]", link => {
    if (link.getAttribute("href") === location.hash) reveal();
});
on("input", "#filter", form => {
    const query = new URLSearchParams();
    for (const [name, value] of new FormData(find("#filter", HTMLFormElement))) {
        if (typeof value === "string" && value) query.set(name, value);
    }
    history.replaceState(null, "", `#/${form.dataset.page ?? ""}?${query.toString()}`);
    clearTimeout(searchTimer);
    searchTimer = setTimeout(() => void refresh(), SEARCH_DELAY_MS);
});

/** Scrolls to the section that the address names. */
function reveal() {
    document.getElementById(new URLSearchParams(location.hash.split("?")[1]).get("show") ?? "")?.scrollIntoView();
}

async function navigate() {
    const previous = document.querySelector("main");
    await refresh();
    const main = document.querySelector("main");
    if (main === previous) {
        document.forms.namedItem("filter")?.reset();
    } else {
        if (!main?.contains(document.activeElement)) main?.focus({ preventScroll: true });
        scrollTo(0, 0);
    }
    reveal();
}

addEventListener("hashchange", () => void navigate());
addEventListener("keydown", event => {
    const search = document.getElementById("search");
    if (event.key === "/" && search && !document.activeElement?.matches("input, select, textarea")) {
        event.preventDefault();
        search.focus();
    }
});

root.dataset.theme = localStorage.getItem(THEME_KEY) ?? "system";
await refresh();
reveal();
