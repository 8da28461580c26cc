import { stringify } from 'yaml';
import { splitAtField } from '../../common/yaml/field-lines.ts';
import type { KubeObject } from '../../state/kube.ts';

/** An object's YAML before, at and after a field. A missing field is a comment under its nearest ancestor. */
export function yamlAround(object: KubeObject, field: string | undefined): [string, string, string] {
  const text = stringify({ ...object, metadata: { ...object.metadata, managedFields: undefined } }, { lineWidth: 0 });
  const parts = splitAtField(text, field);
  if (!field || parts[1]) return parts;
  const comment = `# ${field} is not set\n`;
  for (const { index } of [...field.matchAll(/[.[]/g)].reverse()) {
    const [before, ancestor] = splitAtField(text, field.slice(0, index));
    if (!ancestor) continue;
    const end = before.length + ancestor.indexOf('\n') + 1;
    return [text.slice(0, end), ' '.repeat(ancestor.search(/\S/) + 2) + comment, text.slice(end)];
  }
  return [text, comment, ''];
}
