// The rule for what a user has typed: it remains until it is sent, also while another page is shown, but never reaches another user.

/** By the name of the form, and of the resource that it changes. */
export const drafts = new Map();

/** The drafts of a session that has ended. */
let aside = null;

/** Hides the drafts until it is known who has logged in. */
export function setDraftsAside(user) {
  if (drafts.size) aside = {user, entries: [...drafts]};
  drafts.clear();
}

/** Restores the hidden drafts if they are this user's, and discards them otherwise. Returns whether any were restored. */
export function claimDrafts(user) {
  const entries = aside && aside.user === user ? aside.entries : [];
  aside = null;
  for (const [name, draft] of entries) drafts.set(name, draft);
  return entries.length > 0;
}

/**
 * Keeps the text in the fields of a search that has not been submitted. The view calls `restore` once it has filled the
 * fields from the URL, and `sent` before it submits them.
 * @param shown returns what identifies the search that is shown, so that a link to another one is not overwritten
 */
export function searchDraft(shown, inputs) {
  const key = () => 'search ' + JSON.stringify(shown());
  for (const input of inputs)
    input.addEventListener('input', () => drafts.set(key(), {isSearch: true, texts: inputs.map(it => it.value)}));
  return {
    restore: () => drafts.get(key())?.texts.forEach((text, i) => (inputs[i].value = text)),
    sent: () => drafts.delete(key()),
  };
}

/** Enter in a field would send a record that is not finished, so it moves to the next text, or to the button. */
export function advanceOnEnter(event) {
  if (event.key !== 'Enter' || event.target.localName !== 'input' || event.isComposing) return;
  event.preventDefault();
  [...event.target.form.querySelectorAll('input:not([type]), textarea:enabled, button.main')]
    .find(it => event.target.compareDocumentPosition(it) & Node.DOCUMENT_POSITION_FOLLOWING)
    ?.focus();
}

// Drafts are only in memory, because they can contain the data of records. The browser asks before it discards them.
addEventListener('beforeunload', event => {
  if (drafts.values().some(it => !it.isSearch)) event.preventDefault();
});
