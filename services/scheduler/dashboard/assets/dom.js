// Updates the document from server-rendered HTML, keeping focus, selection and scroll positions.

const TOAST_MS = 8000;
const clock = new Intl.DateTimeFormat(undefined, { timeStyle: "medium", hourCycle: "h23" });
const calendar = new Intl.DateTimeFormat(undefined, { dateStyle: "medium" });
let toastTimer = 0;

/**
 * @template {Element} T
 * @param {string} selector
 * @param {new () => T} type
 */
export function find(selector, type) {
    const element = document.querySelector(selector);
    if (!(element instanceof type)) throw new Error(`The page has no element ${selector}.`);
    return element;
}

/**
 * Handles an event of all present and future elements that match a selector.
 * @param {string} type
 * @param {string} selector
 * @param {(element: HTMLElement, event: Event) => unknown} handler
 */
export function on(type, selector, handler) {
    document.addEventListener(type, event => {
        const element = event.target instanceof Element ? event.target.closest(selector) : null;
        if (element instanceof HTMLElement) handler(element, event);
    }, { capture: true });
}

/** @param {Date} date */
export function localTime(date) {
    return date.toDateString() === new Date().toDateString() ? clock.format(date) : `${calendar.format(date)} ${clock.format(date)}`;
}

/** @param {string} tag @param {Partial<Pick<HTMLElement, "id" | "className" | "textContent">>} properties */
export function create(tag, properties) {
    return Object.assign(document.createElement(tag), properties);
}

/** @param {string} text @param {string} tone @param {Node[]} links */
export function toast(text, tone, links) {
    const output = find("#toast", HTMLOutputElement);
    const notice = create("p", { className: `notice ${tone}`, textContent: text });
    notice.append(...links);
    output.replaceChildren(notice);
    clearTimeout(toastTimer);
    if (tone === "good") toastTimer = setTimeout(() => { output.replaceChildren(); }, TOAST_MS);
    else output.append(create("button", { id: "dismiss", textContent: "Dismiss" }));
}

/** @param {Element} target @param {string} html A fragment from the dashboard's Razor components, which encode all text. */
export function render(target, html) {
    const { body } = new DOMParser().parseFromString(html, "text/html");
    for (const time of body.querySelectorAll("time")) {
        time.title = time.textContent;
        time.textContent = localTime(new Date(time.dateTime));
    }
    patchChildren(target, body);
}

/** A button's command is part of its key, so that an update never gives a focused button another one. @param {Node} node */
function keyOf(node) {
    if (!(node instanceof Element)) return node.nodeName;
    return `${node.nodeName}#${node.id}/${node.getAttribute("data-keep") ?? node.getAttribute("data-preview") ?? ""}`;
}

/** Elements with an id or a command are matched by it, other nodes by position. @param {Element} target @param {Element} source */
function patchChildren(target, source) {
    const remaining = [...target.childNodes];
    for (const wanted of [...source.childNodes]) {
        const candidates = wanted instanceof Element && wanted.matches("[id], [data-preview]") ? remaining : remaining.slice(0, 1);
        const skipped = remaining.splice(0, candidates.findIndex(node => keyOf(node) === keyOf(wanted)) + 1);
        const match = skipped.pop();
        for (const node of skipped) node.remove();
        if (match) patch(match, wanted);
        else target.insertBefore(wanted, remaining[0] ?? null);
    }
    for (const node of remaining) node.remove();
}

/** @param {Node} node @param {Node} wanted */
function patch(node, wanted) {
    if (!(node instanceof Element && wanted instanceof Element)) {
        if (node.nodeValue !== wanted.nodeValue) node.nodeValue = wanted.nodeValue;
        return;
    }
    if (node.hasAttribute("data-keep")) return;
    for (const name of node.getAttributeNames()) {
        if (name !== "open" && !wanted.hasAttribute(name)) node.removeAttribute(name);
    }
    for (const { name, value } of wanted.attributes) {
        if (node.getAttribute(name) !== value) node.setAttribute(name, value);
    }
    patchChildren(node, wanted);
}
