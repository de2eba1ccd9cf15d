// A folding tree of a JSON document. Lines are created when they are first shown, so a document of any size opens at once.

import {h} from '../dom.js';
import {t, tn} from '../words.js';
import {colored, hasMatch} from './content.js';
import {hasMembers, membersOf} from './json.js';

const MEMBERS_AT_ONCE = 100;
const PREVIEW_CHARS = 120;
const STRING_CHARS = 2000;
/** A branch starts folded beyond these limits. The limit on members does not apply to a branch with a search match. */
const UNFOLDED = {lines: 300, depth: 10, members: 20};

/** @param actions returns the buttons of a line, given its path and its JSON text */
export function jsonTree(json, label, find, actions) {
  const tree = h('div', {class: 'json', role: 'tree', 'aria-label': label, onkeydown: navigate});
  let lines = 0;

  function treeItem(onclick, ...content) {
    lines++;
    const onfocus = ({target}) => {
      tree.querySelector('[tabindex="0"]').tabIndex = -1;
      target.tabIndex = 0;
    };
    return h('div', {role: 'treeitem', tabindex: -1, onfocus}, h('div', {class: 'line', onclick}, content));
  }

  function addMembers(group, members, path) {
    for (let n = 0, next = members.next(); !next.done; n++, next = members.next()) {
      const [name, text] = next.value;
      group.append(member([...path, name], text));
      if (n + 1 < MEMBERS_AT_ONCE) continue;
      const more = treeItem(
        () => {
          addMembers(group, members, path);
          (more.nextSibling ?? more.previousSibling).focus();
          more.remove();
        },
        h('a', {}, t('rec_moremembers')),
      );
      group.append(more);
      return;
    }
  }

  function member(path, text) {
    const name = path.at(-1);
    const head = typeof name === 'number' ? `${name}: ` : colored(JSON.stringify(name) + ': ', find, STRING_CHARS);
    const buttons = h('span', {class: 'line-actions'}, actions(path, text));
    if (!hasMembers(text)) return treeItem(null, h('span', {}, head, colored(text, find, STRING_CHARS)), buttons);
    let size = 0;
    for (const members = membersOf(text); !members.next().done;) size++;
    const group = h('div', {role: 'group'});
    const unfold = open => {
      item.setAttribute('aria-expanded', open);
      if (open && !group.firstChild) addMembers(group, membersOf(text), path);
    };
    const item = treeItem(
      ({target}) => target.closest('button') || unfold(item.getAttribute('aria-expanded') === 'false'),
      h('span', {}, head, h('small', {}, tn(text[0] === '[' ? 'rec_elements' : 'rec_fields', size)), ' '),
      h('span', {class: 'preview'}, colored(text, find, PREVIEW_CHARS)),
      buttons,
    );
    item.append(group);
    unfold(
      lines < UNFOLDED.lines && path.length < UNFOLDED.depth && (size <= UNFOLDED.members || hasMatch(text, find)),
    );
    return item;
  }

  /** The keys of the ARIA tree pattern. */
  function navigate(event) {
    const item = event.target;
    if (!item.matches('[role="treeitem"]') || event.altKey || event.ctrlKey || event.metaKey) return;
    const visible = [...tree.querySelectorAll('[role="treeitem"]:not([aria-expanded="false"] *)')];
    const focus = index => visible[index]?.focus();
    const at = visible.indexOf(item);
    const open = item.getAttribute('aria-expanded');
    const toggle = () => item.firstChild.click();
    const act = {
      ArrowDown: () => focus(at + 1),
      ArrowUp: () => focus(at - 1),
      ArrowRight: () => (open === 'false' ? toggle() : open && focus(at + 1)),
      ArrowLeft: () => (open === 'true' ? toggle() : item.parentElement.closest('[role="treeitem"]')?.focus()),
      Home: () => focus(0),
      End: () => focus(visible.length - 1),
      Enter: toggle,
      ' ': toggle,
    }[event.key];
    if (!act) return;
    event.preventDefault();
    event.stopPropagation();
    act();
  }

  addMembers(tree, membersOf(json), []);
  tree.firstChild.tabIndex = 0;
  return tree;
}
