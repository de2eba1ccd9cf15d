// The records view: the records of all partitions of a topic, from the end or a chosen position, with search and live tailing.
// The view state is stored in the URL, so that a reload, the Back button and a shared link show the same records.

import {h, fill, renew, isSelected} from '../dom.js';
import {count, summed} from '../figures.js';
import {expectTopic, getWithinQuota, pause} from '../net.js';
import {t, tn} from '../words.js';
import {deletedLink} from './deleted.js';
import {recordDialog} from './record.js';
import {exportDialog} from './record-export.js';
import {copy, linkTo} from './record-io.js';
import {consumeCommand, isSearch, parametersOf, queryOf, routeOf, typesOf} from './record-query.js';
import {MAX_RESENT, resendAllDialog} from './record-resend-all.js';
import {queryForm} from './record-form.js';
import {recordList} from './record-list.js';
import {recordTable} from './record-table.js';
import {noticeOf} from './record-words.js';

const LIVE_EVERY_MS = 1000;
const MISSING_EVERY_MS = 2000;
/** The maximum number of rows kept in live mode. */
const LIVE_ROWS = 500;
const MAX_PAGE = 500;
/** The reasons for which the records of a partition are missing from a response. */
const GAPS = ['leaderless', 'silent', 'unreadable'];

export function messages(topic, values) {
  let wanted = queryOf(values);
  let shown = nothing();
  let dialog = null;
  /** Whether the previous entry in the browser's history is the list. */
  let fromList = false;
  let partitions = 0;
  let writable = false;

  const form = queryForm(topic, () => wanted, go);
  const said = h('div', {class: 'row said', role: 'status'});
  const outcome = h('div', {class: 'note outcome', role: 'status'});
  const exporter = h('button', {onclick: () => exportDialog(results())}, t('rec_export'));
  const resender = h('button', {hidden: true, onclick: resendAll}, t('rec_resendall'));
  const tools = h('div', {class: 'row tools'}, h('button', {onclick: copyLink}, t('rec_link')), exporter, resender);
  const notes = h('div', {class: 'notes'});
  const rows = recordTable(topic, () => wanted);
  const table = rows.element;
  const below = h('div', {class: 'row below'});

  function addressOf(query) {
    return routeOf(topic, query);
  }

  function go(settings) {
    if (addressOf(settings) === addressOf(wanted)) read();
    else location.hash = addressOf(settings);
  }

  async function copyLink() {
    try {
      await copy(linkTo(addressOf(wanted)), tools);
      outcome.textContent = t('rec_linkcopied');
    } catch (failure) {
      outcome.textContent = failure.message;
    }
  }

  /** Returns the listed records, whether they are all results, and the command that prints all results. */
  function results() {
    const query = wanted;
    const complete =
      !hasMore() &&
      !shown.cut &&
      !shown.passed &&
      !shown.decodeError &&
      !shown.unexamined &&
      !GAPS.some(gap => shown.answer[gap].length);
    return {
      topic,
      topicId: shown.topicId,
      records: shown.listed,
      types: typesOf(wanted),
      complete,
      command: uncommitted => consumeCommand(topic, query, partitions, uncommitted),
    };
  }

  /** Completes the search first, so that the user confirms the number of all results. */
  async function resendAll() {
    const now = shown;
    if (hasMore() && now.listed.length <= MAX_RESENT) await readOn(MAX_RESENT + 1 - now.listed.length);
    if (now !== shown) return;
    const sent = (target, words) => {
      outcome.textContent = words;
      if (target === topic) reread();
    };
    resendAllDialog({...results(), sent});
  }

  /** Returns whether more records remain to be read or listed. */
  function hasMore() {
    return shown.rest !== '' || shown.listed.length < shown.records.size();
  }

  function partitionsAre(n) {
    if (n === partitions) return;
    partitions = n;
    form.partitions(n);
  }

  /** The state of one read: its results, its position, and whether it is still running. A newer read replaces it. */
  function nothing() {
    return {
      topicId: undefined,
      records: recordList(wanted.from === 'latest'),
      listed: [],
      decodeError: '',
      unexamined: 0,
      notices: new Map(),
      answer: null,
      scope: null,
      unreadable: new Set(),
      lost: new Map(),
      rest: '',
      after: '',
      total: 0,
      looked: 0,
      enough: 0,
      reading: false,
      run: 0,
      failure: null,
      passed: 0,
      quotaWait: 0,
      /** The number of records that live mode has dropped from the end of the list. */
      cut: 0,
      asked: Infinity,
      followed: Date.now(),
    };
  }

  function ask(at, most) {
    const now = shown;
    const {run} = now;
    return getWithinQuota(
      'records',
      {topic, ...expectTopic(topic, now.topicId), ...parametersOf(wanted), limit: most, at},
      seconds => {
        now.quotaWait = seconds;
        if (now === shown) tell();
      },
      () => now === shown && run === now.run,
    );
  }

  function read() {
    shown = nothing();
    table.classList.add('old');
    return readOn();
  }

  /** Shows a change. Live mode finds new records itself, but not deletions. */
  function reread(evenIfLive) {
    if (evenIfLive || !wanted.live) read();
  }

  /** Requests pages until the desired number of additional records is found or no records remain. */
  async function readOn(more = Number(wanted.limit)) {
    const now = shown;
    now.records.fix(now.listed.length);
    now.enough = Math.min(now.enough, now.listed.length) + more;
    now.reading = !now.answer || now.rest !== '';
    if (now.answer) list();
    now.failure = null;
    const run = ++now.run;
    const over = () => now !== shown || run !== now.run;
    tell();
    try {
      while (now.reading) {
        const began = Date.now();
        const answer = await ask(now.rest, Math.min(more, MAX_PAGE));
        if (over()) return;
        if (!now.answer) {
          now.topicId = answer.id;
          now.total = answer.looked + answer.left;
          now.after = answer.after;
          now.scope = answer; // later requests include only the partitions that have more records
        }
        now.looked += answer.looked;
        now.rest = answer.rest;
        now.records.append(take(answer));
        list();
        // No progress means that another search is running or a schema is being fetched, so retry, unless a leader did not respond.
        const further = answer.looked > 0 || !isUnavailable(answer);
        now.reading &&= further && now.rest !== '' && !now.cut && now.records.settled(answer) < now.enough;
        tell();
        if (now.reading) await breathe(began);
      }
    } catch (failure) {
      if (over()) return;
      fail(failure);
    }
    if (over()) return;
    now.reading = false;
    now.asked = Date.now();
    if (!now.answer) rows.show([]);
    tell();
  }

  function stop() {
    shown.run++;
    shown.reading = false;
    shown.asked = Date.now();
    tell();
  }

  /** Pauses after a request, so that a search uses at most 80% of one processor on each broker. */
  function breathe(began) {
    return isSearch(wanted) && pause(Math.min(1000, (Date.now() - began) / 4));
  }

  /** The rows of a topic that no longer exists are dropped. */
  function fail(failure) {
    if (shown.topicId && (failure.status === 404 || failure.code === 'STALE')) read();
    else shown.failure = failure;
  }

  /** Returns the pages of the records written since the last read, or null if they must be requested again. */
  async function newPages(now) {
    const pages = [];
    let found = 0;
    for (;;) {
      const began = Date.now();
      const page = await ask(pages.at(-1)?.rest ?? now.after, LIVE_ROWS);
      pages.push(page);
      if (now !== shown || !wanted.live || !unavailable(page).every(p => unavailable(pages[0]).includes(p)))
        return null;
      found += page.records.length;
      if (page.left === 0 || found >= LIVE_ROWS) return pages;
      await breathe(began);
    }
  }

  /** Adds the records written since the last read, also while older ones are searched. Of too many, only the latest are added. */
  async function follow() {
    const now = shown;
    now.followed = Infinity;
    try {
      const pages = await newPages(now);
      if (pages && pages[0].partitions !== partitions && !wanted.partition) read();
      else if (pages) addNew(pages);
    } catch (failure) {
      if (now === shown) fail(failure);
    }
    if (now !== shown) return;
    now.asked = now.followed = Date.now();
    tell();
  }

  function addNew(pages) {
    // That no record has a field is known only at the end of a search, which following does not have.
    const records = pages.flatMap(page =>
      take({...page, notices: page.notices.filter(({code}) => code !== 'missing_field')}),
    );
    const added = shown.records.prepend(records.map(record => ({...record, fresh: true})));
    const looked = pages.reduce((sum, page) => sum + page.looked, 0);
    shown.looked += looked;
    shown.total += looked;
    shown.passed += pages.at(-1).left;
    shown.after = pages[0].after;
    shown.scope = pages[0];
    shown.failure = null;
    shown.enough = Math.max(shown.enough, Math.min(shown.enough + added, LIVE_ROWS));
    const most = Math.max(LIVE_ROWS, shown.enough);
    if (added > 0 && shown.records.size() > most) {
      shown.cut += shown.records.size() - most;
      shown.records.keep(most);
    }
    list();
  }

  /** Notes what a response says about the search, and returns its records. */
  function take(answer) {
    answer.unreadable.forEach(p => shown.unreadable.add(p));
    answer.lost.forEach(range => shown.lost.set(range.partition, range));
    shown.answer = {...answer, unreadable: [...shown.unreadable]};
    shown.decodeError ||= answer.decodeError ?? '';
    shown.unexamined += answer.unexamined;
    for (const notice of answer.notices)
      shown.notices.set(notice.code, {...notice, count: notice.count + (shown.notices.get(notice.code)?.count ?? 0)});
    partitionsAre(answer.partitions);
    return answer.records.map(record => ({...record, id: record.partition + ':' + record.offset, topicId: answer.id}));
  }

  /** Shows the records up to the limit. A response can contain more; those are shown with the next page. */
  function list() {
    shown.listed = shown.records.all().slice(0, shown.enough);
    rows.show(shown.listed);
    table.classList.remove('old');
  }

  function tell() {
    const {answer, scope, records, decodeError, unexamined, notices, looked, total, reading, failure, passed} = shown;
    // Continuing after dropped rows would leave a gap.
    const rest = !shown.cut && hasMore();
    const searching = isSearch(wanted);
    const found = searching ? records.size() + shown.cut : shown.listed.length;
    const hasGap = shown.cut > 0 || passed > 0;
    const missing = failure?.status === 404;
    const lacksPartitions =
      Boolean(scope) && (isUnavailable(scope) || (scope.asked < scope.partitions && !wanted.partition));
    const facts = {looked: count(looked), total: count(summed(total, lacksPartitions)), found: count(found)};
    const words =
      missing || (failure && !answer)
        ? null
        : reading && !(searching ? answer : found)
          ? t('loading')
          : searching
            ? tn('searched', found, facts)
            : wanted.live && !failure
              ? t('livenow', {n: count(LIVE_ROWS)})
              : answer && found
                ? rest || hasGap || lacksPartitions || wanted.from.includes(':')
                  ? t('shownof', {...facts, total: count(summed(scope.stored, lacksPartitions))})
                  : tn('shownall', found)
                : null;
    renew(
      said,
      words ? h('span', {}, words) : null,
      searching && shown.cut > 0 && h('span', {}, t('latestshown', {n: count(shown.listed.length)})),
      searching && unexamined > 0 && h('span', {class: 'warntext'}, t('rec_unexamined', {n: count(unexamined)})),
      searching && looked < total ? h('progress', {max: total, value: looked, 'aria-label': t('progress')}) : null,
      reading && searching && answer ? h('button', {id: 'stop', onclick: stop}, t('stop')) : null,
      shown.quotaWait ? h('span', {class: 'warntext'}, t('quotawait', {n: count(shown.quotaWait)})) : null,
      passed > 0 ? h('span', {class: 'warntext'}, tn('passedover', passed)) : null,
    );
    renew(
      notes,
      missing
        ? h('p', {class: 'empty'}, t('notopic', {topic}), ' ', deletedLink())
        : failure
          ? h('p', {class: 'badtext', role: 'alert'}, t('failed', {why: failure.message}))
          : null,
      answer && !missing
        ? GAPS.filter(what => answer[what].length).map(what =>
            h('p', {class: 'warntext'}, tn('p_' + what, answer[what].length, {partitions: listed(answer[what])})),
          )
        : null,
      missing ? null : [...shown.lost.values()].map(lostNote),
      records.hasInversion(shown.listed) && h('p', {class: 'soft'}, t('rec_order')),
      [...notices.values()].map(notice => h('p', {class: 'notice'}, noticeOf(notice))),
      decodeError && !unexamined ? h('p', {class: 'warntext'}, t('rec_notdecoded', {why: decodeError})) : null,
      scope && scope.asked < scope.partitions && !wanted.partition
        ? h('p', {class: 'soft'}, t('firstpartitions', {n: count(scope.asked), all: count(scope.partitions)}))
        : null,
      answer && !found && !rest && !reading && !failure && !unexamined && !shown.lost.size && !isUnavailable(answer)
        ? h('p', {class: 'empty'}, whyEmpty(scope))
        : null,
    );
    table.hidden = missing || !found;
    exporter.disabled = table.hidden;
    resender.disabled = table.hidden || reading;
    fill(
      below,
      !reading && rest && !missing
        ? h(
            'button',
            {id: 'more', onclick: () => readOn()},
            t(searching ? 'searchon' : wanted.from === 'latest' ? 'older' : 'newer'),
          )
        : null,
      hasGap && !wanted.live && h('button', {onclick: read}, t('readagain')),
    );
  }

  /** Names tiered records whose object is missing or damaged, and links to the records after them. */
  function lostNote({partition, from, end}) {
    const href = addressOf({...wanted, partition: String(partition), from: 'offset:' + end, live: false, open: ''});
    return h(
      'p',
      {class: 'badtext'},
      t('rec_lost', {partition, from, last: end - 1}),
      ' ',
      h('a', {href}, t('rec_afterlost', {end})),
    );
  }

  function whyEmpty(answer) {
    const [kind, offset] = wanted.from.split(':');
    if (kind === 'offset' && answer.stored > 0 && Number(offset) >= answer.endOffset)
      return t('rec_beyond', {offset, first: answer.startOffset, last: answer.endOffset - 1});
    if (/^[\w.]+\s*[=<>!]/.test(wanted.find)) return `${t('notfound')} ${t('rec_usefield')}`;
    if (isSearch(wanted)) return t('notfound');
    if (answer.stored > 0) return t('nomessages');
    return t(answer.deleted > 0 ? 'alldeleted' : 'neverwritten');
  }

  /** Shows the record specified in the URL in a dialog above the list. */
  function openNamed() {
    const former = dialog;
    dialog = null;
    former?.close();
    if (!wanted.open) return;
    const [p, o] = wanted.open.split(':');
    const mine = recordDialog({
      topic,
      topicId: shown.topicId,
      partition: p,
      offset: o,
      current: () => wanted,
      beside: step => {
        const at = shown.listed.findIndex(({id}) => id === wanted.open);
        const key = at >= 0 && shown.listed[at + step]?.id;
        return key && (() => location.replace(addressOf({...wanted, open: key})));
      },
      resent: target => {
        if (target === topic) reread();
      },
      closed: () => {
        // The event is queued, so the user may have left the record by now.
        if (mine !== dialog || !/[?&]open=/.test(location.hash)) return;
        if (fromList) history.back();
        else location.replace(addressOf({...wanted, open: ''}));
      },
    });
    dialog = mine;
    dialog.update(writable);
  }

  form.show(wanted);
  read();
  openNamed();

  return {
    element: h(
      'section',
      {class: 'card stack reader'},
      form.element,
      h('div', {class: 'row results'}, said, tools),
      notes,
      h('div', {class: 'wide'}, table),
      below,
      outcome,
    ),

    reread,

    /** Handles a URL change within the same topic. */
    turn(to) {
      const before = wanted;
      outcome.textContent = '';
      wanted = queryOf(to);
      form.show(wanted);
      const reading = settings => addressOf({...settings, open: '', live: '', columns: ''});
      // Pausing keeps the current rows. Records written during the pause are fetched on resume.
      if (reading(before) !== reading(wanted) || !shown.answer) read();
      else tell();
      if (shown.answer) rows.show(shown.listed);
      // Going back would also undo a column that was chosen in the dialog.
      fromList = wanted.open !== '' && before.columns === wanted.columns && (fromList || before.open === '');
      if (before.open !== wanted.open) openNamed();
    },

    beat(now, changed) {
      // A copy can be written to any topic, so the permission on this one does not decide.
      writable = Boolean(now.pulse?.write);
      dialog?.update(writable);
      resender.hidden = !writable || !isSearch(wanted) || Boolean(wanted.live);
      // Missing partitions may be available soon, because leaders are elected shortly after topic creation and brokers restart.
      const missing = shown.failure || shown.answer?.leaderless.length || shown.answer?.silent.length;
      const due =
        changed || (![400, 404].includes(shown.failure?.status) && Date.now() - shown.asked > MISSING_EVERY_MS);
      if (missing && due && !shown.reading && shown.records.size() <= Number(wanted.limit) && !isSelected(table))
        read();
      else if (wanted.live && shown.answer && Date.now() - shown.followed > LIVE_EVERY_MS && !isSelected(table))
        follow();
    },

    close() {
      shown = nothing();
      wanted = {...wanted, open: ''};
      openNamed();
    },
  };
}

const unavailable = answer => [...answer.leaderless, ...answer.silent];
const isUnavailable = answer => unavailable(answer).length > 0;

function listed(partitions) {
  return partitions.slice(0, 10).join(', ') + (partitions.length > 10 ? ' …' : '');
}
