// Parses YAML and JSON as kubectl does, with Go's numbers and go-yaml's error messages.

import type { YAMLError } from 'yaml';
import { CliError } from '../../../base/command/errors.ts';
import type { Json } from '../../../base/env/env.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { lineAt } from '../../../base/lib/line-at.ts';
import { parseJson } from '../../../kubernetes/api/serializer/json-text.ts';
import { falseIndentMessage } from '../../../kubernetes/api/serializer/yaml-dialect.ts';
import { parseAllDocuments } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import { goYamlOptions, jsonOfDocument } from '../../../kubernetes/api/serializer/yaml-text.ts';

/** kubectl parses each document by itself, so each may begin with a byte order mark, as after `cat` of several files. */
const markAfterSeparator = /(?<=^---.*\r?\n)\uFEFF/gm;
const keyColon = /:(\s|$)/;

/** Translates a parser error to go-yaml's message, if it has an equivalent. */
export function yamlMessage(error: YAMLError, text: string): string {
  if (error.code === 'RESOURCE_EXHAUSTION' || error.message.startsWith('unknown anchor'))
    return `yaml: ${error.message}`;
  // An over-indented key continues the previous line's value, and go-yaml fails at its colon.
  const colon = error.code === 'BLOCK_AS_IMPLICIT_KEY' ? text.slice(error.pos[0]).search(keyColon) : 0;
  const offset = error.pos[0] + Math.max(colon, 0);
  const line = lineAt(text, offset);
  const goMessages: Record<string, string> = {
    BLOCK_AS_IMPLICIT_KEY: 'mapping values are not allowed in this context',
    TAB_AS_INDENT: 'found character that cannot start any token',
    BAD_INDENT: 'did not find expected key',
    MISSING_CHAR: "could not find expected ':'",
    IMPOSSIBLE: 'did not find expected node content',
    BAD_ALIAS: 'did not find expected alphabetic or numeric character',
    UNEXPECTED_TOKEN: 'did not find expected node content',
    MULTILINE_IMPLICIT_KEY: "could not find expected ':'",
  };
  if (error.message === falseIndentMessage) return `yaml: line ${line}: ${error.message}`;
  const problem = goMessages[error.code] ?? error.message.split('\n')[0]!.replace(/ at line.*/, '');
  if (line === 1) return `yaml: ${problem}`;
  // go-yaml counts lines from 1 in scanner errors, and from 0 in parser errors.
  const isScannerError = /BLOCK_AS_IMPLICIT_KEY|TAB_AS_INDENT|MISSING_CHAR|MULTILINE_IMPLICIT_KEY/.test(error.code);
  const shownLine = isScannerError ? line : line - 1;
  return `yaml: line ${shownLine}: ${problem}`;
}

/** Parses every document of `text`. Throws "error parsing <source>: error converting YAML to JSON: ..." */
export function parseDocuments(content: string, source: string): Json[] {
  const text = content.includes('\uFEFF') ? content.replace(markAfterSeparator, '') : content;
  if (/^\s*\{/.test(text)) {
    try {
      return [parseJson(text).value as Json];
    } catch {
      // flow-style YAML, or several JSON documents: read as YAML below
    }
  }
  try {
    // kubectl splits its input into lines, and ends each with a newline.
    return parseAllDocuments(text.endsWith('\n') ? text : `${text}\n`, goYamlOptions)
      .map((document) => {
        if (document.errors[0]) throw new Error(yamlMessage(document.errors[0], text));
        return jsonOfDocument(document) as Json;
      })
      .filter((value) => value !== null);
  } catch (error) {
    throw new CliError(`error parsing ${source}: error converting YAML to JSON: ${messageOf(error)}`);
  }
}
