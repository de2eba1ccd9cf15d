// Shows control characters as escapes, like the broker's PrintableText. Clients choose names and records, in which these
// characters would be invisible or reorder the surrounding text.

/** C0 and C1 controls, line and paragraph separators, and bidirectional controls. Scripts and emoji need the joiners. */
const CONTROL = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;
const SHORT_ESCAPES = {'\n': '\\n', '\r': '\\r', '\t': '\\t'};
/** The elements that show line breaks and tabs as such. */
const MULTILINE = 'pre, .value, .command code';
/** The attributes that are shown or read aloud. */
const ATTRIBUTES = ['title', 'aria-label', 'placeholder', 'data-label', 'data-word'];

const escapeOf = c => SHORT_ESCAPES[c] ?? '\\u' + c.charCodeAt(0).toString(16).padStart(4, '0');

/** Replaces each control character with its JSON escape. Backslashes remain, so escaping twice changes nothing. */
export const printable = text => text.replace(CONTROL, escapeOf);

/** Like printable, but keeps line breaks and tabs. */
export const printableLines = text =>
  text.replace(CONTROL, (c, at) => (c === '\n' || c === '\t' || text.startsWith('\r\n', at) ? c : escapeOf(c)));

/**
 * Escapes all text that is added to the document from now on, before the browser draws it. Views therefore need not escape
 * anything. The values of form fields remain exact, because they are submitted.
 */
export function keepPrintable() {
  new MutationObserver(changes => {
    for (const {type, target, addedNodes} of changes) {
      if (type === 'childList') addedNodes.forEach(escapeTree);
      else escapeNode(target);
    }
  }).observe(document, {subtree: true, childList: true, characterData: true, attributeFilter: ATTRIBUTES});
}

function escapeTree(root) {
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_ELEMENT | NodeFilter.SHOW_TEXT);
  for (let node = root; node; node = walker.nextNode()) escapeNode(node);
}

/** Writes only what changes, because every write is observed again. */
function escapeNode(node) {
  if (node instanceof Element) {
    for (const name of ATTRIBUTES) {
      const text = node.getAttribute(name);
      if (text && printable(text) !== text) node.setAttribute(name, printable(text));
    }
  } else if (node.parentElement && node.parentElement.localName !== 'textarea' && node.data.search(CONTROL) >= 0) {
    const shown = node.parentElement.closest(MULTILINE) ? printableLines(node.data) : printable(node.data);
    if (shown !== node.data) node.data = shown;
  }
}
