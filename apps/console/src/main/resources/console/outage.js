// The notice above a page whose broker does not respond, with links to the consoles of the other brokers.

import {h, fill, clock} from './dom.js';
import {get} from './net.js';
import {t, currentLanguage} from './words.js';

/** A broker opens its console shortly after joining, so an incomplete list is requested again soon. */
const INCOMPLETE_EVERY_MS = 5_000;
const EVERY_MS = 60_000;

let consoles = [];
let requested = {at: 0, brokers: ''};
let drawn = '';

/** Refreshes the list of consoles while the broker responds, because it cannot be requested during an outage. */
export async function learnConsoles(pulse) {
  const others = pulse.brokers.filter(b => b.live && b.id !== pulse.node).map(b => b.id);
  const every = consoles.length < others.length ? INCOMPLETE_EVERY_MS : EVERY_MS;
  if (requested.brokers === others.join() && Date.now() - requested.at < every) return;
  requested = {at: Date.now(), brokers: others.join()};
  try {
    ({consoles} = await get('consoles'));
  } catch {
    /* keep the previous list */
  }
}

/** Shows or removes the notice. The rest of the page is grayed out while it is shown. */
export function showOutage({silent, pulse, pulseAt}) {
  const isLocal = /^(localhost|127\.[\d.]+|\[::1\])$/.test(location.hostname);
  const links = consoles.filter(c => /^https?:\/\//.test(c.url) && (isLocal || !c.loopback));
  const now = JSON.stringify(silent && [silent.message, links, location.hash, currentLanguage()]);
  if (now === drawn) return;
  drawn = now;
  const notice = document.getElementById('outage');
  document.body.classList.toggle('stale', Boolean(silent));
  notice.hidden = !silent;
  fill(
    notice,
    silent && [
      h(
        'p',
        {},
        h('b', {}, silent.status ? t('failed', {why: silent.message}) : silentBroker(pulse) + '.'),
        ' ',
        pulse ? t('stalesince', {time: clock(pulseAt)}) + ' ' : null,
        t('resumes'),
      ),
      links.length
        ? h(
            'p',
            {class: 'row'},
            t('otherconsoles'),
            links.map(c => h('a', {href: c.url + '/' + location.hash}, t('broker', {id: c.node}))),
          )
        : pulse?.brokers.length > 1
          ? h('p', {}, t('noconsolelinks'))
          : null,
    ],
  );
}

export function silentBroker(pulse) {
  return pulse ? t('silent', {node: pulse.node}) : t('noresponse');
}
