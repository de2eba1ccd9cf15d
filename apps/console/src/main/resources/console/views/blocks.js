// Tables with many columns that remain readable on a phone.

import {table} from '../dom.js';

/** Like table, but on a phone each row becomes a block of labeled cells. */
export function blockTable(heads, rows) {
  const element = table(heads, rows);
  element.classList.add('blocks');
  for (const row of element.querySelectorAll('tbody tr'))
    [...row.cells].forEach((cell, i) => {
      cell.dataset.label = heads[i][0];
    });
  return element;
}
