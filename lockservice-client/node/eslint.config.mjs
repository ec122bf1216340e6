import js from '@eslint/js';
import globals from 'globals';
import typescript from 'typescript-eslint';

export default [
    js.configs.recommended,
    { files: ['**/*.js'], languageOptions: { sourceType: 'commonjs', globals: globals.node } },
    ...typescript.configs.recommended.map((each) => ({ ...each, files: ['**/*.ts'] })),
];
