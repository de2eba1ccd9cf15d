// The texts of the console in each language. {name} is a placeholder; a key ending in _1 is the singular form.

import {EN} from './words-en.js';
import {KO} from './words-ko.js';

const LANGUAGES = {en: EN, ko: KO};
let language =
  stored('language') ??
  (navigator.languages.some(l => l.toLowerCase().startsWith('ko')) && navigator.language.toLowerCase().startsWith('ko')
    ? 'ko'
    : 'en');

function stored(key) {
  try {
    return localStorage.getItem('dure.' + key);
  } catch {
    return null;
  }
}

export function store(key, value) {
  try {
    localStorage.setItem('dure.' + key, value);
  } catch {
    /* storage is unavailable, so the value is not saved */
  }
}

export {stored};

/** Adds the texts of one module. Keys are global, so a key that is already defined is an error. */
export function addWords(words) {
  for (const [code, texts] of Object.entries(words)) {
    const duplicate = Object.keys(texts).find(key => key in LANGUAGES[code]);
    if (duplicate) throw new Error('duplicate text key: ' + duplicate);
    Object.assign(LANGUAGES[code], texts);
  }
}

export function currentLanguage() {
  return language;
}

export function speak(code) {
  language = code in LANGUAGES ? code : 'en';
  store('language', language);
  document.documentElement.lang = language;
}

/** Returns the text for a key, with its placeholders filled in. */
export function t(key, facts = {}) {
  const words = LANGUAGES[language][key] ?? EN[key] ?? key;
  return words.replace(/\{(\w+)\}/g, (_, name) => facts[name] ?? '');
}

/** Like t, but uses the singular form if n is 1 and the language has one. */
export function tn(key, n, facts = {}) {
  return t(n === 1 && key + '_1' in LANGUAGES[language] ? key + '_1' : key, {n: n.toLocaleString(), ...facts});
}

/** Formats an event as a sentence. */
export function sentence(event) {
  const n = Number(event.facts.count ?? 1);
  const named = (event.facts.partitions ?? '').split(', ').length;
  return tn('e_' + event.kind, n, {...event.facts, count: n.toLocaleString(), and: n > named ? t('and') : ''});
}

export function missing() {
  return Object.keys(EN)
    .filter(key => !(key in KO) && !key.endsWith('_1'))
    .concat(Object.keys(KO).filter(key => !(key in EN)));
}
