// A solution as the learner reads it: commands that can be typed, and the files that they need.

import { absolute, dirname } from '../../base/files/path.ts';
import { shellQuote } from '../../base/lib/shell-quote.ts';
import type { Action, Command } from '../format/actions.ts';
import type { Lesson, LessonFile } from '../format/format.ts';
import { pathsReadBy } from '../format/read-paths.ts';
import type { ListedAction } from '../render/view.ts';
import { filesOf, withEdits } from './play.ts';
import { programName } from './programs.ts';

/** A script's kubectl arguments are not quoted. In the terminal they must be. */
export const commandLine = (command: Command): string =>
  'run' in command ? ['kubectl', ...command.run].map(shellQuote).join(' ') : command.shell;

/** Scripts, Dockerfiles and kustomizations name further files. Manifests do not. */
const namesFiles = (name: string) => !/\.(ya?ml|json)$/.test(name) || /(^|\/)kustomization\.ya?ml$/.test(name);

/** The files that an action reads, with the text that it needs. */
export function filesReadBy(lesson: Lesson, action: Action): LessonFile[] {
  const available = withEdits(filesOf(lesson), action).filter(({ name }) => name !== 'steps.txt');
  const { operation } = action;
  if ('runProgram' in operation) {
    const name = programName(lesson);
    const source = available.find((file) => file.name === operation.runProgram);
    return name && source ? [{ name, text: source.text }] : [];
  }

  const found = new Set<LessonFile>();
  function add(path: string, folder: string): void {
    const wanted = `${absolute(path.replace(/^~\//, '/'), folder)}/`;
    for (const file of available) {
      const own = `/${file.name}`;
      if (found.has(file) || !`${own}/`.startsWith(wanted)) continue;
      found.add(file);
      if (!namesFiles(file.name)) continue;
      for (const word of file.text.match(/[\w./-]*[./][\w./-]+/g) ?? []) add(word, dirname(own));
    }
  }
  for (const path of [...Object.keys(action.edits), ...pathsReadBy(action)]) add(path, '/');
  return [...found];
}

const processName = (name: string) => (name === 'leader' ? 'the etcd leader' : name);

function routerInstruction({ mtu, blockedUdpPorts: ports }: { mtu?: number; blockedUdpPorts?: readonly number[] }) {
  if (mtu) return `Set the router's MTU to ${mtu}.`;
  if (!ports) return "Clear the router's faults.";
  return ports.length > 0 ? `Block UDP port ${ports[0]} at the router.` : 'Unblock UDP at the router.';
}

/** What the learner does in the page: instead of typing a command, or after it. */
function instructionFor(lesson: Lesson, { operation }: Action): string {
  if ('answer' in operation) {
    if ('text' in operation.from) return `Enter the answer: ${operation.from.text}`;
    return `Enter the output as the answer.${operation.until ? ' If there is none yet, repeat the command.' : ''}`;
  }
  if ('until' in operation) return 'Repeat the command until the task passes.';
  if ('kill' in operation) return `Kill ${processName(operation.kill)} in the cluster view.`;
  if ('start' in operation) return `Start ${processName(operation.start)} in the cluster view.`;
  if ('cut' in operation) return `Cut the network of ${processName(operation.cut)} in the cluster view.`;
  if ('heal' in operation) return `Reconnect ${processName(operation.heal)} in the cluster view.`;
  if ('router' in operation) return routerInstruction(operation.router ?? {});
  if ('runProgram' in operation) return `Run ${programName(lesson)} in the editor.`;
  if ('stopProgram' in operation) return `Stop ${programName(lesson)} in the editor.`;
  if ('pass' in operation) return `Let ${operation.pass} s of cluster time pass.`;
  if ('pause' in operation) return 'Pause the cluster.';
  if ('resume' in operation) return 'Resume the cluster.';
  if ('step' in operation) return `Press Step ${operation.step === 1 ? 'once' : `${operation.step} times`}.`;
  return 'wait' in operation ? 'Wait until the task passes.' : '';
}

/** A wait is listed only if it has a comment. */
export function listActions(lesson: Lesson, actions: readonly Action[]): ListedAction[] {
  return actions
    .filter(({ operation, why }) => !('wait' in operation) || why)
    .map((action) => {
      const { operation, why, line } = action;
      const source = 'answer' in operation ? operation.from : operation;
      return {
        line,
        why,
        files: filesReadBy(lesson, action),
        command: 'run' in source || 'shell' in source ? commandLine(source) : '',
        instruction: instructionFor(lesson, action),
      };
    });
}
