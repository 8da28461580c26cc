import { Document, isMap, isNode, isScalar } from 'yaml';
import { parseAllDocuments } from '../../../api/serializer/yaml-parser.ts';
import { pathSteps } from '../../../kubectl/advice/locate.ts';

/** Splits YAML into the lines before a field, those of its key and value, and the rest. Without it, all are before. */
export function splitAtField(text: string, path: string | undefined): [string, string, string] {
  if (!path) return [text, '', ''];
  const [document = new Document()] = parseAllDocuments(text);
  const steps = pathSteps(path).map(String);
  const [parent, value] = [document.getIn(steps.slice(0, -1), true), document.getIn(steps, true)];
  if (!isNode(value) || !value.range) return [text, '', ''];
  const key = isMap(parent) && parent.items.find((pair) => pair.value === value)?.key;
  const start = text.lastIndexOf('\n', ((isScalar(key) && key.range) || value.range)[0]) + 1;
  const end = text.indexOf('\n', value.range[1] - 1) + 1 || text.length;
  return [text.slice(0, start), text.slice(start, end), text.slice(end)];
}
