// Compound commands: if, loops, case, select and groups.
// Invariant: `break N` and `continue N` apply to the Nth enclosing loop.

import type { ArithmeticExpression, CompoundCommand, CompoundList, Statement } from 'unbash';
import { type CommandContext, ControlFlow, ExpansionError, err } from '../command.ts';
import { condition } from './condition.ts';
import { arithmetic, type Expander, expandToString, expandWords, patternOf } from './expand.ts';
import { matches } from './pattern.ts';
import { trace } from './simple-command.ts';

/** The functions of execute.ts that run the commands inside a compound command. */
export interface Execution {
  runStatements(statements: readonly Statement[], run: CommandContext): Promise<number>;
  inSubshell(statements: readonly Statement[], run: CommandContext): Promise<number>;
}

/** Runs the body of a loop once. Resolves with false if `break` ended the loop. */
async function runIteration(body: CompoundList, run: CommandContext, { runStatements }: Execution): Promise<boolean> {
  try {
    await runStatements(body.commands, run);
  } catch (error) {
    if (!(error instanceof ControlFlow) || (error.kind !== 'break' && error.kind !== 'continue')) throw error;
    if (--error.count > 0) throw error;
    run.state.lastExit = 0;
    return error.kind === 'continue';
  }
  return true;
}

/** An error in ((...)) fails only that command. */
const calculate = (text: string, by: Expander) =>
  arithmetic(text, by).catch((error) => {
    throw error instanceof ExpansionError ? new Error(`((: ${error.message}`) : error;
  });

/** The parser keeps no text for the clauses of an arithmetic for loop. */
function sourceOf(node: ArithmeticExpression | undefined): string {
  switch (node?.type) {
    case undefined:
      return '';
    case 'ArithmeticWord':
      return node.value;
    case 'ArithmeticCommandExpansion':
      return node.text;
    case 'ArithmeticGroup':
      return `(${sourceOf(node.expression)})`;
    case 'ArithmeticUnary':
      return node.prefix ? `${node.operator} ${sourceOf(node.operand)}` : sourceOf(node.operand) + node.operator;
    case 'ArithmeticBinary':
      return `${sourceOf(node.left)} ${node.operator} ${sourceOf(node.right)}`;
    case 'ArithmeticTernary':
      return `${sourceOf(node.test)} ? ${sourceOf(node.consequent)} : ${sourceOf(node.alternate)}`;
  }
}

export async function runCompound(
  node: CompoundCommand | CompoundList,
  outer: CommandContext,
  by: Expander,
  shell: Execution,
): Promise<number> {
  const isLoop = /^(While|For|ArithmeticFor|Select)$/.test(node.type);
  const run = isLoop ? { ...outer, loops: (outer.loops ?? 0) + 1 } : outer;
  const { runStatements, inSubshell } = shell;
  const inCondition = { ...run, inCondition: true };
  switch (node.type) {
    case 'CompoundList':
      return await runStatements(node.commands, run);
    case 'BraceGroup':
      return await runStatements(node.body.commands, run);
    case 'Subshell':
      return await inSubshell(node.body.commands, { ...run, state: run.state.fork() });
    case 'If': {
      if ((await runStatements(node.clause.commands, inCondition)) === 0)
        return await runStatements(node.then.commands, run);
      for (const each of node.elif)
        if ((await runStatements(each.clause.commands, inCondition)) === 0)
          return await runStatements(each.then.commands, run);
      return node.else ? await runStatements(node.else.commands, run) : 0;
    }
    case 'While': {
      let code = 0;
      while (true) {
        const succeeded = (await runStatements(node.clause.commands, inCondition)) === 0;
        const isFinished = node.kind === 'while' ? !succeeded : succeeded;
        if (isFinished) break;
        const shouldContinue = await runIteration(node.body, run, shell);
        code = run.state.lastExit;
        if (!shouldContinue) break;
      }
      return code;
    }
    case 'For': {
      const values = node.wordlist ? await expandWords(node.wordlist, by) : run.state.positional;
      if (values.length === 0) return 0;
      const heading = `for ${node.name.value} in ${node.wordlist?.map(({ text }) => text).join(' ') ?? '"$@"'}`;
      for (const value of values) {
        await trace(heading, run, by);
        run.state.set(node.name.value, value);
        if (!(await runIteration(node.body, run, shell))) break;
      }
      return run.state.lastExit;
    }
    case 'ArithmeticFor': {
      run.state.lastExit = 0;
      await calculate(sourceOf(node.initialize), by);
      while (!node.test || (await calculate(sourceOf(node.test), by)) !== 0n) {
        if (!(await runIteration(node.body, run, shell))) break;
        await calculate(sourceOf(node.update), by);
      }
      return run.state.lastExit;
    }
    case 'Case': {
      await trace(`case ${node.word.text} in`, run, by);
      const word = await expandToString(node.word, by);
      let fallsThrough = false;
      let code = 0;
      for (const item of node.items) {
        let isMatch = fallsThrough;
        for (const pattern of item.pattern)
          isMatch ||= matches(word, await patternOf(pattern, by), run.state.options.nocasematch);
        if (!isMatch) continue;
        code = await runStatements(item.body.commands, run);
        if (item.terminator !== ';&' && item.terminator !== ';;&') return code;
        fallsThrough = item.terminator === ';&';
      }
      return code;
    }
    case 'TestCommand':
      return await condition(node.expression, run, by).then(
        (holds) => Number(!holds),
        (error) => {
          // An invalid regular expression.
          if (error instanceof SyntaxError) return 2;
          throw error;
        },
      );
    case 'ArithmeticCommand':
      return Number((await calculate(node.body, by)) === 0n);
    case 'Select':
      return await select(node, run, by, shell);
  }
}

/** Shows a numbered menu until the body leaves it or the input ends. */
async function select(
  node: Extract<CompoundCommand, { type: 'Select' }>,
  run: CommandContext,
  by: Expander,
  shell: Execution,
): Promise<number> {
  const { state } = run;
  const values = node.wordlist ? await expandWords(node.wordlist, by) : state.positional;
  const menu = values.map((value, i) => `${i + 1}) ${value}\n`).join('');
  for (let isFirst = true; ; isFirst = false) {
    const showsMenu = isFirst || state.get('REPLY') === '';
    err(run, `${showsMenu ? menu : ''}${state.get('PS3') ?? '#? '}`);
    const line = await run.input.line();
    if (!line) return 1;
    state.set('REPLY', line.text.trim());
    state.set(node.name.value, values[Number(line.text) - 1] ?? '');
    if (line.text.trim() !== '' && !(await runIteration(node.body, run, shell))) return state.lastExit;
  }
}
