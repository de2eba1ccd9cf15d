// Stacks the cells of a table that is wider than the page. Scrolling would show its first columns, with rows as high as the hidden ones.
(() => {
  const tables = [...document.querySelectorAll('main table')];
  for (const table of tables) {
    const headings = [...table.tHead.rows[0].cells].map((cell) => cell.textContent);
    for (const cell of table.querySelectorAll('td')) {
      if (headings[cell.cellIndex]) cell.dataset.heading = headings[cell.cellIndex];
    }
  }

  function fit() {
    tables.forEach((table) => table.classList.remove('stacked'));
    tables.filter((table) => table.offsetWidth > table.parentElement.clientWidth + 1).forEach((table) => table.classList.add('stacked'));
  }

  fit();
  document.fonts.ready.then(fit);
  window.addEventListener('resize', fit);
})();
