// The editor loop of `kubectl edit`, `create --edit` and `apply edit-last-applied`.
//
// The objects open as one text (several as a List), and each changed object is submitted on its own. If one is invalid,
// the editor reopens with the errors as comments at the top. Any other error ends the session.
// Invariant: if the session fails, the edited text is saved to a file, whose name is printed.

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

type Kube = CommandContext['kube'];

interface EditTarget {
  resource: Resource;
  name: string;
  /** The object to edit. The session replaces it with each version that is accepted. */
  object: KubeObject;
}

export interface EditSession<Target extends EditTarget> {
  /** Comment lines on top. */
  header: string;
  json: boolean;
  targets: Target[];
  /** Submits an edited object. Throws if the server rejects it. */
  submit(target: Target, edited: KubeObject): Promise<void>;
  /** Called for a target that was not changed, although the text was. */
  onUnchanged(target: Target): void;
}

interface Failure {
  stderr: string;
  /** The error as comment lines for the reopened editor. Absent if editing again cannot fix it. */
  comment?: string;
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

function describeFailure({ resource, name }: EditTarget, error: unknown): Failure {
  const what = `${groupResource(resource)} ${JSON.stringify(name)}`;
  if (isNotFound(error)) return { stderr: `error: ${what} could not be found on the server\n` };
  if (error instanceof StatusError && error.reason !== 'Invalid')
    return { stderr: `error: ${what} could not be patched: ${error.message}\n` };
  const causes = error instanceof StatusError ? (error.status.details?.causes ?? []) : [];
  const lines =
    causes.length > 0
      ? causes.map((cause) => `${cause.field ?? ''}: ${cause.message ?? ''}`)
      : [messageOf(error).replace(/^error: /, '')];
  const bullets = lines.map((line) => `# * ${commented(line)}\n`).join('');
  return { stderr: `error: ${what} is invalid\n`, comment: `# ${what} was not valid:\n${bullets}#\n` };
}

const extensionOf = ({ json }: EditSession<EditTarget>) => (json ? 'json' : 'yaml');

/** The name of the file in the editor. */
function fileNameOf(session: EditSession<EditTarget>): string {
  const [first, ...others] = session.targets;
  const what = first && others.length === 0 ? `${first.resource.kind.toLowerCase()}-${first.name}` : 'several';
  return `kubectl-edit-${what}.${extensionOf(session)}`;
}

/** Saves the user's text to a new file, and returns its path. */
async function saveCopy(kube: Kube, session: EditSession<EditTarget>, text: string): Promise<string> {
  const path = `/tmp/kubectl-edit-${Math.floor(systemRandom.next() * randomSuffixLimit)}.${extensionOf(session)}`;
  await kube.io.files.write?.(path, `${text}\n`, { parents: true });
  return path;
}

async function failWithCopy(kube: Kube, session: EditSession<EditTarget>, text: string, error: string): Promise<never> {
  const path = await saveCopy(kube, session, text);
  kube.err(`A copy of your changes has been stored to ${JSON.stringify(path)}\n`);
  throw new CliError(error);
}

/** Resolves with the saved text without its comments, or with undefined if the user did not save. */
async function openEditor(
  { kube, flags }: CommandContext,
  session: EditSession<EditTarget>,
  body: string,
  errorComments: string,
): Promise<string | undefined> {
  const { edit } = kube.io;
  if (!edit) throw new CliError('unable to launch the editor: there is none in this terminal');
  // JSON has no comments, so upstream adds the header only after an error.
  const top = session.json && errorComments === '' ? '' : session.header;
  const text = `${top}${errorComments}${body}`;
  const hasWindowsLineEndings = flags.bool('windows-line-endings');
  const saved = await edit(hasWindowsLineEndings ? text.replaceAll('\n', '\r\n') : text, fileNameOf(session));
  return saved === undefined ? undefined : withoutComments(saved);
}

const isSameObject = (target: EditTarget, object: KubeObject): boolean =>
  target.name === object.metadata?.name &&
  target.object.kind === object.kind &&
  target.object.apiVersion === object.apiVersion &&
  target.object.metadata.namespace === object.metadata.namespace;

/** Submits each changed object of `text`. Prints the failures as they occur, and returns them. */
async function submitEdits(kube: Kube, session: EditSession<EditTarget>, text: string): Promise<Failure[]> {
  const failures: Failure[] = [];
  function report(target: EditTarget, error: unknown): void {
    const failure = describeFailure(target, error);
    kube.err(failure.stderr);
    failures.push(failure);
  }

  let objects: KubeObject[] = [];
  try {
    objects = objectsOf(text, fileNameOf(session));
  } catch (error) {
    // A syntax error belongs to no particular object, so it is reported for the first.
    report(session.targets[0]!, error);
  }
  for (const object of objects) {
    const target = session.targets.find((each) => isSameObject(each, object));
    if (!target) return failWithCopy(kube, session, text, 'At least one of apiVersion, kind and name was changed');
    if (deepEqual(asJson(target.object), asJson(object))) {
      session.onUnchanged(target);
      continue;
    }
    try {
      await session.submit(target, object);
      // If the editor reopens for another object, this one is not submitted twice.
      target.object = object;
    } catch (error) {
      report(target, error);
    }
  }
  return failures;
}

/** Runs until all edits are accepted, nothing changes, or the user cancels. Resolves with the exit code. */
export async function runEditSession<Target extends EditTarget>(
  context: CommandContext,
  session: EditSession<Target>,
): Promise<number> {
  const { kube } = context;
  const document = objectOrList(session.targets.map(({ object }) => object));
  const original = session.json ? toJson(document) : toYaml(document);
  /** The previous attempt, if it was invalid. */
  let rejected: { text: string; errorComments: string } | undefined;
  while (true) {
    const body = rejected ? `${rejected.text}\n` : original;
    const text = await openEditor(context, session, body, rejected?.errorComments ?? '');

    // Leaving a rejected text as it is means giving up.
    if (rejected && (text === undefined || text === withoutComments(body)))
      return failWithCopy(kube, session, withoutComments(body), 'Edit cancelled, no valid changes were saved.');
    if (text === undefined || text === withoutComments(original)) {
      kube.err('Edit cancelled, no changes made.\n');
      return 0;
    }
    if (text === '') {
      kube.err('Edit cancelled, saved file was empty.\n');
      return 0;
    }

    const failures = await submitEdits(kube, session, text);
    if (failures.length === 0) return 0;
    const canReopen = failures.every(({ comment }) => comment !== undefined);
    if (!canReopen) {
      const path = await saveCopy(kube, session, text);
      kube.err(`You can run \`kubectl replace -f ${path}\` to try this update again.\n`);
      return 1;
    }
    rejected = { text, errorComments: failures.map(({ comment }) => comment).join('') };
  }
}
