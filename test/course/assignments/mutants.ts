// Generates the mutants of a program: copies with one small change each.

import { createHash } from 'node:crypto';
import * as ts from 'typescript/ast';
import { API } from 'typescript/sync';

export interface Mutant {
  /** "FUNCTION: BEFORE => AFTER", which does not change when lines move. */
  key: string;
  /** A short hash of the key. */
  id: string;
  line: number;
  source: string;
}

const bothWays = (...pairs: [string, string][]) => new Map([...pairs, ...pairs.map(([a, b]) => [b, a] as const)]);
const operators = bothWays(['<', '<='], ['>', '>='], ['===', '!=='], ['+', '-'], ['*', '/'], ['+=', '-=']);
const methods = bothWays(['floor', 'ceil'], ['min', 'max'], ['some', 'every'], ['list', 'cached']);
const optionalCalls = ['filter', 'sort', 'toSorted', 'slice', 'catch'];

function binaryChanges(node: ts.BinaryExpression): string[] {
  const [left, operator, right] = [node.left.getText(), node.operatorToken.getText(), node.right.getText()];
  if (operator === '&&' || operator === '||') return [left, right];
  // Without its default, an expression mostly just throws.
  if (operator === '??') return [right];
  const swapped = operators.get(operator);
  return swapped ? [`${left} ${swapped} ${right}`] : [];
}

function callChanges(node: ts.CallExpression): string[] {
  if (!ts.isPropertyAccessExpression(node.expression)) return [];
  const { expression, name } = node.expression;
  if (optionalCalls.includes(name.text)) return [expression.getText()];
  const swapped = methods.get(name.text);
  const { text } = node.getSourceFile();
  return swapped ? [text.slice(node.getStart(), name.getStart()) + swapped + text.slice(name.end, node.end)] : [];
}

const isRegistration = (node: ts.Node) => ts.isCallExpression(node) && node.expression.getText() === 'controller';

/** The replacements of a node. An empty one removes it. Declarations stay, since their uses would only throw. */
function changesOf(node: ts.Node): string[] {
  const { parent } = node;
  if (ts.isIfStatement(node)) return [''];
  if (ts.isExpressionStatement(node)) {
    // Removing the only statement of an `if` equals removing the `if`.
    const isOnlyBranch = ts.isIfStatement(parent) && !parent.elseStatement;
    return isOnlyBranch || isRegistration(node.expression) ? [] : [''];
  }
  if (ts.isObjectLiteralExpression(parent)) return isRegistration(parent.parent) ? [] : [''];
  const changes = ts.isBinaryExpression(node)
    ? binaryChanges(node)
    : ts.isCallExpression(node)
      ? callChanges(node)
      : [];
  const isCondition =
    (ts.isIfStatement(parent) && parent.expression === node) ||
    (ts.isConditionalExpression(parent) && parent.condition === node);
  return isCondition && changes.length === 0 ? [`!(${node.getText()})`] : changes;
}

/** What takes the node's place, so that the surrounding code parses as before. */
function codeFor(node: ts.Node, change: string): string {
  if (change) return `(${change})`;
  return ts.isObjectLiteralExpression(node.parent) ? '...{}' : '{}';
}

function abbreviate(code: string): string {
  const text = code.replace(/\s+/g, ' ');
  return text.length > 90 ? `${text.slice(0, 55)}…${text.slice(-30)}` : text;
}

export function mutantsOf(source: string): Mutant[] {
  using compiler = new API();
  const file = compiler.createSourceFile('program.ts', source).sourceFile;
  const mutants: Mutant[] = [];
  const occurrences = new Map<string, number>();
  function visit(node: ts.Node, scope: string): void {
    for (const change of changesOf(node)) {
      const description = `${scope}: ${abbreviate(node.getText())} => ${abbreviate(change) || 'removed'}`;
      const occurrence = (occurrences.get(description) ?? 0) + 1;
      occurrences.set(description, occurrence);
      const key = occurrence > 1 ? `${description} (${occurrence})` : description;
      mutants.push({
        key,
        id: createHash('sha256').update(key).digest('hex').slice(0, 6),
        line: file.getLineAndCharacterOfPosition(node.getStart()).line + 1,
        source: source.slice(0, node.getStart()) + codeFor(node, change) + source.slice(node.end),
      });
    }
    const name = ts.isFunctionDeclaration(node) || ts.isMethodDeclaration(node) ? node.name?.getText() : undefined;
    node.forEachChild((child) => visit(child, name ?? scope));
  }
  file.forEachChild((child) => visit(child, 'module'));
  return mutants;
}
