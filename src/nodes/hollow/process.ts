// Process objects for a hollow node, which print fixed output and exit.

import { streamOf, toBytes } from '../../base/lib/encoding/bytes.ts';
import { hollowNotice } from '../../kubernetes/api/helpers/emulated-node.ts';
import type { Process } from '../../kubernetes/cri/runtime.ts';

export const noTrafficNotice = `${hollowNotice}, so only the containers of add-ons accept connections`;

/** The notice of a hollow node, with the part of a command that it declined, if any. */
export function noticeAbout(construct: string | undefined): string {
  return construct === undefined ? hollowNotice : `${hollowNotice}, and cannot simulate ${construct}`;
}

/** A process that has already written its output and exited. */
export function finishedProcess(stdout: string, stderr: string, exitCode: number): Process {
  return {
    stdin: new WritableStream(),
    stdout: streamOf(toBytes(stdout)),
    stderr: streamOf(toBytes(stderr)),
    resize: () => {},
    kill: () => {},
    exited: Promise.resolve(exitCode),
  };
}

/** For a command that needs a real process: prints the reason to stderr and exits with 126 (cannot execute). */
export function cannotRun(command: string[], construct?: string): Process {
  return finishedProcess('', `cannot run "${command.join(' ')}": ${noticeAbout(construct)}\n`, 126);
}
