// The rule for what a user has typed: it remains until it is sent, also while another page is shown, but never reaches another user.

/** By the name of the form, and of the resource that it changes. */
export const drafts = new Map();
