'use strict';
// Prints the public API of the client in the directory that is its argument. ReleasedClientsTest explains the lines.

const assert = require('node:assert');
const { resolve } = require('node:path');
const ts = require('typescript');

const directory = resolve(process.argv[2]);
const declarations = resolve(directory, require(resolve(directory, 'package.json')).types);
const program = ts.createProgram([declarations], {
    strict: true,
    lib: ['lib.es2022.d.ts'],
    types: ['node'],
    typeRoots: [resolve(__dirname, '../node_modules/@types')],
});
const checker = program.getTypeChecker();
const source = program.getSourceFile(declarations);

/** @param {ts.Type} type */
const text = (type) => checker.typeToString(type, undefined, ts.TypeFormatFlags.NoTruncation);

/** @param {ts.Symbol} symbol */
const isOwn = (symbol) => symbol.declarations?.[0].getSourceFile() === source;

/**
 * Prints what a parameter accepts. A union may gain members, and an object may gain optional fields.
 * @param {string} name
 * @param {ts.Type} type
 */
function printInput(name, type) {
    console.log(name);
    for (const each of type.isUnion() ? type.types : [type]) {
        const fields = each.getProperties().filter(isOwn);
        if (fields.length === 0) console.log(name, 'accepts', text(each));
        for (const field of fields) {
            if (!(field.flags & ts.SymbolFlags.Optional)) console.log(name, 'requires', field.name);
            printInput(`${name}.${field.name}`, checker.getTypeOfSymbol(field));
        }
    }
}

/**
 * @param {string} name
 * @param {ts.Type} type
 */
function printType(name, type) {
    console.log(name);
    const signatures = [...type.getCallSignatures(), ...type.getConstructSignatures()];
    if (signatures.length === 0) console.log(name, 'has the type', text(type));
    for (const signature of signatures) {
        const declaration = signature.getDeclaration();
        if (!isPublic(declaration)) continue;
        console.log(name, 'returns', text(signature.getReturnType()));
        declaration?.parameters.forEach((parameter, position) => {
            if (!checker.isOptionalParameter(parameter)) console.log(name, `requires argument ${position}`);
            printInput(`${name}(${position})`, checker.getTypeOfSymbol(signature.parameters[position]));
        });
    }
    for (const base of type.getBaseTypes() ?? []) console.log(name, 'is a', text(base));
}

/** @param {ts.Declaration | undefined} declaration */
function isPublic(declaration) {
    return (
        !declaration || !(ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier)
    );
}

const client = source && checker.getSymbolAtLocation(source);
assert(client, `${declarations} must declare a module`);
const implemented = require(directory);
for (const exported of checker.getExportsOfModule(client)) {
    const value = implemented[exported.name];
    if (value !== undefined) console.log(exported.name, 'is implemented');
    // A class is both a value and a type.
    const types = [];
    if (exported.flags & ts.SymbolFlags.Value) types.push(checker.getTypeOfSymbol(exported));
    if (exported.flags & ts.SymbolFlags.Type) types.push(checker.getDeclaredTypeOfSymbol(exported));
    for (const type of types) {
        printType(exported.name, type);
        for (const member of type.getProperties().filter((each) => isOwn(each) && isPublic(each.valueDeclaration))) {
            const name = `${exported.name}.${member.name}`;
            const print = exported.name.endsWith('Options') ? printInput : printType;
            print(name, checker.getTypeOfSymbol(member));
            if (member.name in (value?.prototype ?? {})) console.log(name, 'is implemented');
        }
    }
}
