// An editor session of `kubectl edit` or `apply edit-last-applied`. Several objects open as one List and are submitted
// individually. Rejected edits reopen with the errors at the top.
// Invariant: rejected edits are saved to a file, whose name is printed.

import { CliError } from '../../../base/command/errors.ts';
import { bool } from '../../../base/command/flags.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { CommandContext } from '../cli/command.ts';
import { isNotFound, StatusError } from '../cli/errors.ts';
import { asJson, type KubeObject } from '../object.ts';
import { toJson } from '../print/json.ts';
import { parseDocuments } from '../resource/documents.ts';
import { groupResource, type Resource } from '../rest/discovery.ts';

/** Bounds the random number in the name of a saved copy. */
const randomSuffixLimit = 1e9;

export interface Subject {
  resource: Resource;
  name: string;
  /** The object to edit. */
  object: KubeObject;
}

export interface EditSession<S extends Subject> {
  /** Comment lines on top. */
  header: string;
  json: boolean;
  subjects: S[];
  /** Submits an edited object. Throws if the server rejects it. */
  take(subject: S, edited: KubeObject): Promise<void>;
  /** Called for subjects that were not changed while others were. */
  skipped(subject: S): void;
}

export const header = `# Please edit the object below. Lines beginning with a '#' will be ignored,
# and an empty file will abort the edit. If an error occurs while saving this file will be
# reopened with the relevant failures.
#
`;

export const lineEndFlag = bool('windows-line-endings', 'Open the text with Windows line endings.');

const withoutComments = (text: string): string =>
  text
    .split(/\r?\n/)
    .filter((line) => !line.startsWith('#'))
    .join('\n')
    .trim();

const objectOrList = (objects: KubeObject[]) =>
  asJson(objects.length === 1 ? objects[0] : { apiVersion: 'v1', items: objects, kind: 'List', metadata: {} });

function objectsOf(text: string, name: string): KubeObject[] {
  return parseDocuments(text, name).flatMap((document) => {
    const object = document as unknown as KubeObject;
    return object?.kind === 'List' && Array.isArray(object['items']) ? (object['items'] as KubeObject[]) : [object];
  });
}

const commented = (text: string): string => text.trimEnd().replaceAll('\n', '\n# ');

/** Formats an error for the reopened editor's header and for stderr. */
function formatFailure(
  { resource, name }: Subject,
  error: unknown,
): { reason: string; stderr: string; canReopen: boolean } {
  const what = `${groupResource(resource)} ${JSON.stringify(name)}`;
  if (isNotFound(error))
    return { reason: '', stderr: `error: ${what} could not be found on the server\n`, canReopen: false };
  if (error instanceof StatusError && error.reason !== 'Invalid')
    return { reason: '', stderr: `error: ${what} could not be patched: ${error.message}\n`, canReopen: false };
  const causes = error instanceof StatusError ? (error.status.details?.causes ?? []) : [];
  const lines =
    causes.length > 0
      ? causes.map((cause) => `${cause.field ?? ''}: ${cause.message ?? ''}`)
      : [messageOf(error).replace(/^error: /, '')];
  return {
    reason: `# ${what} was not valid:\n${lines.map((line) => `# * ${commented(line)}\n`).join('')}#\n`,
    stderr: `error: ${what} is invalid\n`,
    canReopen: true,
  };
}

/** Runs until all edits are accepted, nothing changes, or the user cancels. Resolves with the exit code. */
export async function runEditSession<S extends Subject>(
  { kube, flags }: CommandContext,
  session: EditSession<S>,
): Promise<number> {
  const { subjects, json } = session;
  const { edit, files } = kube.io;
  if (!edit) throw new CliError('unable to launch the editor: there is none in this terminal');
  const [only] = subjects;
  const what = subjects.length === 1 && only ? `${only.resource.kind.toLowerCase()}-${only.name}` : 'several';
  const name = `kubectl-edit-${what}.${json ? 'json' : 'yaml'}`;
  const original = objectOrList(subjects.map(({ object }) => object));
  const before = json ? toJson(original) : toYaml(original);
  const keepCopy = async (text: string): Promise<string> => {
    const path = `/tmp/kubectl-edit-${Math.floor(systemRandom.next() * randomSuffixLimit)}.${json ? 'json' : 'yaml'}`;
    await files.write?.(path, `${text}\n`, { parents: true });
    return path;
  };
  let shown = before;
  let reasons = '';
  for (;;) {
    // JSON has no comments, so upstream adds the header only after an error.
    const top = json && reasons === '' ? '' : session.header;
    const opened = `${top}${reasons}${shown}`;
    const windows = flags.bool('windows-line-endings');
    const saved = await edit(windows ? opened.replaceAll('\n', '\r\n') : opened, name);
    const text = saved === undefined ? undefined : withoutComments(saved);
    if (reasons !== '' && (text === undefined || text === withoutComments(shown))) {
      kube.err(`A copy of your changes has been stored to ${JSON.stringify(await keepCopy(withoutComments(shown)))}\n`);
      throw new CliError('Edit cancelled, no valid changes were saved.');
    }
    if (text === undefined || text === withoutComments(before)) {
      kube.err('Edit cancelled, no changes made.\n');
      return 0;
    }
    if (text === '') {
      kube.err('Edit cancelled, saved file was empty.\n');
      return 0;
    }
    shown = `${text}\n`;
    reasons = '';
    let edited: KubeObject[];
    try {
      edited = objectsOf(text, name);
    } catch (error) {
      const { reason, stderr } = formatFailure(subjects[0]!, error);
      reasons = reason;
      kube.err(stderr);
      continue;
    }
    let hasFatalError = false;
    for (const object of edited) {
      const subject = subjects.find(
        (each) =>
          each.name === object.metadata?.name &&
          each.object.kind === object.kind &&
          each.object.apiVersion === object.apiVersion &&
          each.object.metadata.namespace === object.metadata.namespace,
      );
      if (!subject) {
        kube.err(`A copy of your changes has been stored to ${JSON.stringify(await keepCopy(text))}\n`);
        throw new CliError('At least one of apiVersion, kind and name was changed');
      }
      if (deepEqual(asJson(subject.object), asJson(object))) {
        session.skipped(subject);
        continue;
      }
      try {
        await session.take(subject, object);
        subject.object = object;
      } catch (error) {
        const { reason, stderr, canReopen } = formatFailure(subject, error);
        kube.err(stderr);
        reasons += reason;
        hasFatalError ||= !canReopen;
      }
    }
    if (hasFatalError) {
      kube.err(`You can run \`kubectl replace -f ${await keepCopy(text)}\` to try this update again.\n`);
      return 1;
    }
    if (reasons === '') return 0;
  }
}
