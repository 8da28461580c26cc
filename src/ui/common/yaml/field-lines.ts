import { Document, isMap, isNode, isScalar } from 'yaml';
import { parseAllDocuments } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import { pathSteps } from '../../../tools/kubectl/advice/locate.ts';

/**
 * Splits YAML into the lines before a field, those of its key and value, and the rest. If the field is missing, the
 * first part is the whole text.
 */
export function splitAtField(text: string, path: string | undefined): [string, string, string] {
  if (!path) return [text, '', ''];
  const [document = new Document()] = parseAllDocuments(text);
  const steps = pathSteps(path).map(String);
  const keepNodes = true;
  const parent = document.getIn(steps.slice(0, -1), keepNodes);
  const value = document.getIn(steps, keepNodes);
  if (!isNode(value) || !value.range) return [text, '', ''];
  const key = isMap(parent) && parent.items.find((pair) => pair.value === value)?.key;
  const [fieldStart] = (isScalar(key) && key.range) || value.range;
  const [, valueEnd] = value.range;
  const start = text.lastIndexOf('\n', fieldStart) + 1;
  const lastNewline = text.indexOf('\n', valueEnd - 1);
  const end = lastNewline === -1 ? text.length : lastNewline + 1;
  return [text.slice(0, start), text.slice(start, end), text.slice(end)];
}
