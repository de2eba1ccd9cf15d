// Minimal helpers for building elements. There is no framework, and data is never parsed as markup.

/** Creates an element: h('a', {href: '#x', class: 'b', onclick: f}, 'text', child, …). Text is never parsed as markup. */
export function h(name, attributes = {}, ...children) {
  const element = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (value === false || value === null || value === undefined) continue;
    if (key.startsWith('on')) element.addEventListener(key.slice(2), value);
    else if (key === 'hue') element.style.setProperty('--hue', value);
    else if (key === 'width%') element.style.width = value + '%';
    else element.setAttribute(key, value === true ? '' : value);
  }
  element.append(...children.flat(Infinity).filter(child => child !== null && child !== undefined && child !== false));
  return element;
}

export function svg(name, attributes = {}, ...children) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
  element.append(...children);
  return element;
}

/**
 * Remembers the focused element within `root`. Returns a function that focuses its replacement: the element with the same
 * name or, if a changed value has renamed it, the one at the same position.
 */
export function rememberFocus(root) {
  const at = document.activeElement;
  if (at === root || !root.contains(at)) return () => {};
  const nameOf = e => e.id || e.getAttribute('aria-label') || e.getAttribute('href') || e.textContent;
  const name = nameOf(at);
  const sameKind = () => [...root.querySelectorAll(at.tagName)];
  const sameName = () => sameKind().filter(e => nameOf(e) === name);
  const [place, position] = [sameName().indexOf(at), sameKind().indexOf(at)];
  return () => (sameName()[place] ?? sameKind()[position])?.focus({preventScroll: true});
}

/** Replaces the children of an element, and keeps the focus in place. */
export function fill(element, ...children) {
  waiting.delete(element);
  const refocus = rememberFocus(element);
  element.replaceChildren(...children.flat(Infinity).filter(Boolean));
  refocus();
}

/** Sets the children of a parent to exactly these elements, in order. Existing children are untouched, which preserves a text selection. */
export function arrange(parent, elements) {
  let at = parent.firstElementChild;
  const wanted = new Set(elements);
  for (const element of elements) {
    while (at && !wanted.has(at)) {
      const gone = at;
      at = at.nextElementSibling;
      gone.remove();
    }
    if (element === at) at = at.nextElementSibling;
    else parent.insertBefore(element, at);
  }
  while (at) {
    const gone = at;
    at = at.nextElementSibling;
    gone.remove();
  }
}

/** The updates that are deferred until the user clears a text selection, by element. */
const waiting = new Map();
const WAITS_AT_MOST_MS = 60_000;

/** Returns whether the user has selected text in the element. */
export function isSelected(element) {
  const selection = document.getSelection();
  return (
    Boolean(selection) &&
    !selection.isCollapsed &&
    element.isConnected &&
    selection.getRangeAt(0).intersectsNode(element)
  );
}

/** Like fill, for automatic refreshes. The update is deferred for up to a minute while text in the element is selected. */
export function renew(element, ...children) {
  const since = waiting.get(element)?.since ?? Date.now();
  if (isSelected(element) && Date.now() - since < WAITS_AT_MOST_MS) waiting.set(element, {since, children});
  else fill(element, children);
}

function showWaiting() {
  for (const [element, {children}] of [...waiting]) if (!isSelected(element)) fill(element, children);
}

document.addEventListener('selectionchange', showWaiting);
// Keyboard input means that the user is done with the selection.
document.addEventListener('keydown', ({key, target}) => {
  if (waiting.size > 0 && (['Enter', ' ', 'Escape'].includes(key) || target.matches?.('input'))) {
    document.getSelection().removeAllRanges();
    showWaiting();
  }
});

/** Creates a table. Heads are [text, class]; rows are arrays of cells (text or elements), or {cells, open}. */
export function table(heads, rows, caption) {
  return h(
    'div',
    {class: 'wide'},
    h(
      'table',
      {},
      caption ? h('caption', {class: 'soft'}, caption) : null,
      h(
        'thead',
        {},
        h(
          'tr',
          {},
          heads.map(([text, kind]) => h('th', {class: kind, scope: 'col'}, text)),
        ),
      ),
      h(
        'tbody',
        {},
        rows.map(row =>
          h(
            'tr',
            {class: row.open ? 'open' : null},
            (row.cells ?? row).map((cell, i) => h('td', {class: heads[i][1]}, cell)),
          ),
        ),
      ),
    ),
  );
}

/** Shows a name on one line. If space is short, its middle is omitted, because generated names differ at their ends. */
export function shortName(name) {
  const end = name.length > 24 ? name.length - 12 : name.length;
  return h('span', {class: 'short', title: name}, h('span', {}, name.slice(0, end)), name.slice(end));
}

/** Returns a stable color for a name. */
export function hueOf(name) {
  let hash = 7;
  for (const c of name) hash = (hash * 31 + c.codePointAt(0)) >>> 0;
  return Math.round((hash * 137.508) % 360);
}

export function clock(ms) {
  return new Date(ms).toLocaleTimeString([], {hour: '2-digit', minute: '2-digit', second: '2-digit', hour12: false});
}

/** Formats a date and time with milliseconds, in the browser's time zone. */
export function moment(ms) {
  const local = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000);
  return Number.isNaN(local.getTime()) ? String(ms) + ' ms' : local.toISOString().replace('T', ' ').slice(0, -1);
}
