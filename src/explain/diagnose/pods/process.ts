// Explains a container by what its main process does: it ends, waits, repeats a command or ignores a signal.

import type { Container, Pod } from '../../../api/generated/types.ts';
import { type ClusterReader, inspectContainer } from '../../cluster-reader.ts';
import { code, type Finding, finding } from '../../explanation.ts';
import { argvOf } from './command-line.ts';
import { imageFiles, placeOf, sourceLines } from './program.ts';

/** A shell or interpreter without arguments. */
const interactive = /^(?:\S*entrypoint\.sh )?(?:\S*\/)?(?:(?:ba)?sh|python3?|node)$/;
/** A trailing `&`, a daemon option, a service manager's `start`, or nginx without arguments. */
const daemonizing =
  /(?<![&>])&(?=\s*$)|(?<=gunicorn\b.* )(?:-D|--daemon)\b|--daemonize yes|\b(?:pm2|forever|service \S+|apache2?ctl(?: -k)?) start\b(?!.*--no-daemon)|(?<=^|[ /])nginx$/;
const pythonScriptCommand = /^python\S* (?:-u )?\S+\.py$/;
const serverStart = /(?:\.run|serve)\(/;

/** Explains a container that exits successfully and is restarted. */
export async function completed(reader: ClusterReader, pod: Pod, spec: Container): Promise<Finding> {
  const { argv = argvOf(spec), imageArgv = [] } = (await inspectContainer(reader, pod, spec.name)) ?? {};
  const line = argv.join(' ').trim();
  const original = imageArgv.join(' ');
  const restarted = 'With restartPolicy Always, a container is restarted even after success.';
  const source = await sourceLines(reader, pod, spec);
  if (interactive.test(line) && !spec.stdin) {
    const text = `Its command is only ${code(line)}, which exits at once without standard input.`;
    if (line === original && (await imageFiles(reader, pod, spec))?.lines.length) {
      return finding(
        `${text} Likely cause: the Dockerfile has no CMD, so the base image's applies.`,
        'Add a CMD that starts the program and build the image with a new tag, or set `command`.',
      );
    }
    return finding(`${text} ${restarted}`, 'Give it a long-running command, such as ["sleep", "infinity"].');
  }

  const background = daemonizing.exec(line)?.[0];
  if (background) {
    const option = background === 'nginx' ? ', with -g "daemon off;"' : '';
    return finding(
      `${code(background)} puts the server into the background, and a container ends with its main process. ${restarted}`,
      `Run the server in the foreground${option}.`,
    );
  }

  const application = source.find(({ text }) => /(?:Flask|FastAPI)\(/.test(text));
  const isPythonScript = pythonScriptCommand.test(line);
  const startsServer = source.some(({ text }) => serverStart.test(text));
  if (application && isPythonScript && !startsServer) {
    return finding(
      `The program creates an application in ${placeOf(application)}, but never starts a server. ${restarted}`,
      'Run it with gunicorn or uvicorn, or start a server on 0.0.0.0 at the end of the script.',
    );
  }

  const replaced =
    original && original !== line && !interactive.test(original)
      ? ` Its command and args replace the image's ${code(original)}.`
      : '';
  return finding(
    `Its main process finished or went into the background.${replaced} ${restarted}`,
    'Keep the program running in the foreground, or use a Job.',
  );
}

const nslookupAnswer = /^Name:\s+(?<name>\S+\.cluster\.local)/;

/** The finding for a container that depends on the exit code of nslookup. */
export function lookupSucceeds(spec: Container, lines: readonly string[]): Finding | undefined {
  const name = lines.map((line) => nslookupAnswer.exec(line)?.groups?.name).findLast(Boolean);
  const command = argvOf(spec).join(' ');
  if (!name || !command.includes('nslookup') || command.includes(name)) return undefined;
  if (!lines.some((line) => line.includes("server can't find")) || !command.includes(name.split('.')[0]!)) {
    return undefined;
  }
  return finding(
    `The name resolves, as ${name}. But BusyBox's nslookup also tries the other search domains, and exits with 1 because those fail.`,
    `Look up the full name, ${name}, or use busybox:1.28.`,
  );
}

/** A container whose main process does not receive the stop signal. */
export async function ignoredSignal(reader: ClusterReader, pod: Pod): Promise<Finding | undefined> {
  const inspected = await reader.inspect(pod);
  for (const { name, ignoresStop = [] } of inspected?.containers ?? []) {
    const [main, child] = ignoresStop;
    if (!main) continue;
    const killed = `so it runs until it is killed after the grace period of ${pod.spec.terminationGracePeriodSeconds ?? 30} s`;
    if (child && main.endsWith('sh')) {
      return finding(
        `PID 1 of the container ${code(name)} is the shell ${code(main)}, which does not pass SIGTERM on to ${code(child)}, ${killed}.`,
        'Start the program with `exec` in the script, or use the exec form of CMD.',
      );
    }
    return finding(
      `${code(main)} is PID 1 of the container ${code(name)} and has no handler for SIGTERM, ${killed}.`,
      'Handle SIGTERM in the program, or run it under an init process such as tini.',
    );
  }
  return undefined;
}
