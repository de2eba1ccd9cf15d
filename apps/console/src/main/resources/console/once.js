// Makes one gesture cause at most one action, in all views.
//
// An action often finishes within a double click, and the second click then meets the same button, another row, or
// whatever a dialog has covered. That click is therefore dropped if the first one has started an action, opened or closed
// a dialog, or left the page. Other repeated clicks, such as on a pager, pass. Enter causes a click too, also in a field.

/** The default of most systems. A click that the system counts as a second one is dropped even if it is later. */
const DOUBLE_CLICK_MS = 500;
const MOUSE_PIXELS = 8;
const TOUCH_PIXELS = 30;

/** The actions in flight, by their request. */
const running = new Map();
let started = 0;
/** The last click, and the situation before it; null if the user has typed since. */
let last = null;
/** The button of the last click that passed. */
let pressed = null;

const situation = () =>
  [started, document.querySelectorAll('dialog[open]').length, location.hash.split('?')[0]].join(' ');

function drop(event) {
  event.preventDefault();
  event.stopImmediatePropagation();
}

function onClick(event) {
  const [x, y] = event.detail === 0 ? [0, 0] : [event.clientX, event.clientY];
  const button = event.target.closest?.('button');
  const isRepeated =
    last &&
    (event.detail > 1 || event.timeStamp - last.atMs < DOUBLE_CLICK_MS) &&
    Math.hypot(x - last.x, y - last.y) <= (event.pointerType === 'touch' ? TOUCH_PIXELS : MOUSE_PIXELS);
  if ((isRepeated && situation() !== last.situation) || button?.ariaDisabled === 'true') {
    if (last) last.atMs = event.timeStamp;
    drop(event);
  } else {
    last = {x, y, atMs: event.timeStamp, situation: situation()};
    pressed = button;
  }
}

function onKey(event) {
  if (event.key !== 'Enter' && event.key !== ' ') last = null;
  else if (event.key === 'Enter' && event.repeat && event.target.localName !== 'textarea') drop(event);
}

addEventListener('click', onClick, true);
addEventListener('keydown', onKey, true);
addEventListener('input', () => (last = null), true);

/**
 * Runs an action, unless one with the same key is in flight, whose result is then returned. Meanwhile the button that
 * started it ignores clicks. It is not `disabled`, because it would lose the focus.
 */
export function once(key, action) {
  started++;
  if (!running.has(key)) {
    const button = pressed;
    button?.setAttribute('aria-disabled', 'true');
    const finish = () => {
      running.delete(key);
      button?.removeAttribute('aria-disabled');
    };
    running.set(key, action().finally(finish));
  }
  return running.get(key);
}
