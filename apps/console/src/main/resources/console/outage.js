// The notice above a page whose broker does not respond, with links to the consoles of the other brokers. It also
// reports a load balancer that spreads the page's requests over several brokers.

import {h, fill, clock} from './dom.js';
import {get} from './net.js';
import {t, currentLanguage} from './words.js';

/** A broker opens its console shortly after joining, so an incomplete list is requested again soon. */
const INCOMPLETE_EVERY_MS = 5_000;
const EVERY_MS = 60_000;

/** This many changes of the broker within the period are more than a failure or a restart explains. */
const UNSTEADY = {switches: 3, periodMs: 20_000};

let consoles = [];
let publicUrls = [];
/** The times at which the responding broker last changed, oldest first. */
let switches = [];
let requested = {at: 0, brokers: ''};
let drawn = '';

/** Refreshes the list of consoles while the broker responds, because it cannot be requested during an outage. */
export async function learnConsoles(pulse) {
  const others = pulse.brokers.filter(b => b.live && b.id !== pulse.node).map(b => b.id);
  const every = consoles.length < others.length ? INCOMPLETE_EVERY_MS : EVERY_MS;
  if (requested.brokers === others.join() && Date.now() - requested.at < every) return;
  requested = {at: Date.now(), brokers: others.join()};
  try {
    ({consoles, publicUrls = []} = await get('consoles'));
  } catch {
    /* keep the previous list */
  }
}

export function noteSwitch() {
  switches = [...switches, Date.now()].slice(-UNSTEADY.switches);
}

const isProxied = () => publicUrls.some(url => location.href.startsWith(url + '/'));

/** Returns the consoles that the browser can probably reach. Behind a proxy, these are only the ones with a public URL. */
function reachableConsoles() {
  const isLocal = /^(localhost|127\.[\d.]+|\[::1\])$/.test(location.hostname);
  return consoles.filter(c => /^https?:\/\//.test(c.url) && (isProxied() ? c.public : isLocal || !c.loopback));
}

/** Shows or removes the notice. The rest of the page is grayed out while the broker does not respond. */
export function showOutage({silent, pulse, pulseAt}) {
  const links = reachableConsoles();
  const isUnsteady = switches.length === UNSTEADY.switches && Date.now() - switches[0] < UNSTEADY.periodMs;
  const now = JSON.stringify([silent && [silent.message, links, location.hash], isUnsteady, currentLanguage()]);
  if (now === drawn) return;
  drawn = now;
  const notice = document.getElementById('outage');
  document.body.classList.toggle('stale', Boolean(silent));
  notice.hidden = !silent && !isUnsteady;
  fill(
    notice,
    isUnsteady && h('p', {}, t('unsteady')),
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
          ? h('p', {}, t(isProxied() ? 'nopubliclinks' : 'noconsolelinks'))
          : null,
    ],
  );
}

export function silentBroker(pulse) {
  return pulse ? t('silent', {node: pulse.node}) : t('noresponse');
}
