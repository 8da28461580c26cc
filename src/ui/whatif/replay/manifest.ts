// The file in which the learner edits a replay's objects. Their own files may describe something else, or nothing.

import type { FileEntry } from '../../../base/files/archive.ts';
import { pathOf } from '../../../base/files/path.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import type { DecidingField } from '../../../experiments/whatif/causes/cause.ts';
import { keyOf } from '../../../experiments/whatif/scenario.ts';
import { shownCauses } from '../../../experiments/whatif/text/shown-causes.ts';
import { type Place, pathSteps } from '../../../tools/kubectl/advice/locate.ts';
import { textOf, withoutServerFields } from '../../../tools/kubectl/export/objects.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { parseManifests } from '../../../tools/manifests/parse.ts';
import type { Features } from '../../state/features.ts';
import { objectsOf, type ReplayPlan } from './plan.ts';

type Plan = Pick<ReplayPlan, 'cell' | 'object' | 'state'>;

export const manifestName = 'whatif-replay.yaml';

const header = `# This replay's objects.
# Edit them and press Apply.
`;

type Fields = Record<string | number, unknown>;

/** Copies one field, with those of its ancestors that `target` lacks. */
function copyField(source: Fields, target: Fields, [step, ...rest]: readonly (string | number)[]): void {
  if (step === undefined) return;
  const value = source[step];
  if (value === undefined) return;
  if (target[step] === undefined) target[step] = value;
  else if (typeof value === 'object' && value !== null) copyField(value as Fields, target[step] as Fields, rest);
}

/** An export omits default values, such as `replicas: 1`, but a deciding field must be there to be edited. */
function editable(object: KubeObject, causes: readonly DecidingField[]): KubeObject {
  const exported = withoutServerFields(object);
  for (const { field, value } of causes)
    if (field !== undefined && value !== undefined)
      copyField({ ...object }, exported as unknown as Fields, pathSteps(field));
  return exported;
}

/** The objects that the cell's causes name, and then its own. */
export function manifestText({ cell, object, state }: Plan): string {
  const stored = objectsOf(state);
  const causes = Map.groupBy([...shownCauses(cell), { object }], (cause) => keyOf(cause.object));
  const objects = [...causes].flatMap(([key, own]) => {
    const found = stored.get(key);
    return found ? editable(found, own) : [];
  });
  return header + textOf(objects);
}

/** `mtime` must precede the sandbox's creation, or the file counts as the learner's edit. */
export function manifestEntry(plan: Plan, mtime: number): FileEntry {
  return { path: pathOf(manifestName), type: 'file', mode: 0o644, mtime, content: toBytes(manifestText(plan)) };
}

/** A field that is not set yields its nearest ancestor. Undefined if the text no longer has the object. */
export function locateField(text: string, { object, field = 'kind' }: DecidingField): Place | undefined {
  const manifest = parseManifests(manifestName, text).manifests.find(
    ({ object: { kind, metadata } }) => kind === object.kind && metadata.name === object.name,
  );
  return manifest?.locate(pathSteps(field), 'key');
}

/** Shows the editor, with the cursor at the field. */
export function editField(page: Pick<Features, 'editorState' | 'files' | 'layout'>, plan: Plan, cause: DecidingField) {
  const { editorState, files, layout } = page;
  if (!files.get(manifestName)) files.put(manifestName, manifestText(plan));
  files.show(manifestName);
  layout.show('editor');
  const place = locateField(files.get(manifestName)?.text ?? '', cause);
  if (place) editorState.reveal(manifestName, place);
}
