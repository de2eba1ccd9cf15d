// Reads JSON as text, one level at a time. No number is converted, so all digits are preserved, and nesting needs no stack.

/** Returns the text without surrounding white space if it is a JSON object or array, otherwise null. */
export const jsonOf = text => (/^\s*[{[]/.test(text) && !jsonErrorOf(text) ? text.trim() : null);

/** Returns why the text is not JSON, or null if it is. A byte order mark is ignored. */
export function jsonErrorOf(text) {
  try {
    JSON.parse(text.replace(/^\ufeff/, ''));
    return null;
  } catch (failure) {
    return failure.message;
  }
}

/** Returns whether the text begins as JSON does, and not as a line like "[INFO] started". */
export const startsLikeJson = text => /^\s*(\{\s*"|\[\s*["{[])/.test(text);

export const hasMembers = json => /^[{[]\s*[^\s}\]]/.test(json);

/** Yields [name, JSON text] for each member of a valid object, or [index, JSON text] for each element of an array. */
export function* membersOf(json) {
  if (!hasMembers(json)) return;
  let name = 0;
  for (let i = 1, start = 1, depth = 0; i < json.length; i++) {
    const c = json[i];
    if (c === '"') while (json[++i] !== '"') i += json[i] === '\\' ? 1 : 0;
    else if (c === '{' || c === '[') depth++;
    else if (depth > 0) depth -= c === '}' || c === ']' ? 1 : 0;
    else if (c === ':' || c === ',' || i === json.length - 1) {
      const part = json.slice(start, i).trim();
      if (c === ':') name = JSON.parse(part);
      else yield [json[0] === '[' ? name++ : name, part];
      start = i + 1;
    }
  }
}

/** Returns the JSON text at a path of names and indexes, or undefined. */
export function valueAt(json, path) {
  return path.reduce((parent, step) => {
    for (const [name, member] of membersOf(parent ?? '')) if (String(name) === step) return member;
    return undefined;
  }, json);
}

/** A name, a string or a literal. The end of an excerpt can cut a string. */
const TOKEN = /"(?:[^"\\]|\\.)*"(\s*:)?|"[^]*|[\w.+-]+/g;

/** Splits JSON, or its beginning, into [kind, text], omitting what precedes `begin`. Escapes such as \ub450 become characters. */
export function tokensOf(json, begin) {
  const tokens = [];
  let end = begin;
  const add = (kind, to) => {
    if (to > end) tokens.push([kind, readable(json.slice(end, to))]);
    end = Math.max(end, to);
  };
  for (const {0: all, 1: colon = '', index} of json.matchAll(TOKEN)) {
    const kind = colon ? 'name' : all[0] === '"' ? 'string' : /^[\d-]/.test(all) ? 'number' : 'literal';
    add('', index);
    add(kind, index + all.length - colon.length);
  }
  add('', json.length);
  return tokens;
}

/** Quotes, backslashes and invisible characters stay escaped. */
const readable = string =>
  string.replace(/(?:\\u[\da-fA-F]{4})+|\\./g, escapes => {
    const text = escapes[1] === 'u' && escapes.length > 2 ? JSON.parse(`"${escapes}"`) : '\\';
    return /["\\\p{Cc}\p{Cf}\p{Cs}]/u.test(text) ? escapes : text;
  });
