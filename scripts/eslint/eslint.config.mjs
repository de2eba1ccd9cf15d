// ESLint's recommended rules. The console's files run in a browser, and .mjs files in Node.js.
import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  {files: ['**/*.js'], languageOptions: {globals: globals.browser}},
  {files: ['**/*.mjs', '**/*.cjs'], languageOptions: {globals: globals.node}},
];
