// Runs kubectl for the editor's Apply and Delete. Captures Status responses to show errors at the offending field.

import { shellQuote } from '../../../base/lib/shell-quote.ts';
import type { KubectlResult } from '../../../cluster/cluster.ts';
import type { Mistake } from '../../../tools/kubectl/advice/index.ts';
import type { Refusal } from '../../../tools/kubectl/advice/server-errors.ts';
import { kustomizationFolder, toolHint } from '../../../tools/manifests/tool-hint.ts';

export interface Outcome {
  ok: boolean;
  /** Lines kubectl printed. */
  done: string[];
  failed: string[];
  /** Problems by line, with a fix where it is unambiguous. */
  problems: Mistake[];
  /** The text that the problems refer to. */
  text?: string;
  /** The command, if it acted on the file's folder instead of the file. */
  command?: string;
  /** Only one of the file's objects was applied. */
  isPartial?: boolean;
}

/** Typographic quotes, which YAML treats as part of the value. */
const typographicQuotes = /[“”„‟‘’«»]/;
/** A line that is blank, a comment or a document separator. */
const lineWithoutContent = /^\s*(#.*|---.*)?$/gm;

type Fetch = (path: string, init?: RequestInit) => Promise<Response>;
type Kubectl = (args: string[], fetch: Fetch) => Promise<KubectlResult>;

/** Applies or deletes what a file describes. */
export async function applyOrDelete(
  verb: 'apply' | 'delete',
  file: { name: string; text: string },
  kubectl: Kubectl,
  fetch: Fetch,
  realCluster = false,
): Promise<Outcome> {
  if (file.text.replace(lineWithoutContent, '').trim() === '')
    return {
      ok: false,
      done: [],
      failed: ['This file contains no objects. A manifest needs apiVersion, kind and metadata.'],
      problems: [],
    };
  const refusals: { refusal: Refusal; body: string }[] = [];
  const recordingFetch: Fetch = async (path, init) => {
    const response = await fetch(path, init);
    if (response.status >= 400 && init?.method && init.method !== 'GET') {
      const refusal = (await response
        .clone()
        .json()
        .catch(() => undefined)) as Refusal | undefined;
      if (refusal) refusals.push({ refusal, body: typeof init.body === 'string' ? init.body : '' });
    }
    return response;
  };
  const folder = kustomizationFolder(file);
  const command = folder ? [verb, '-k', folder] : [verb, '-f', file.name];
  const args = verb === 'apply' ? command : [...command, '--ignore-not-found', '--wait=false'];
  const result = await kubectl(args, recordingFetch);
  const ok = result.exitCode === 0;
  const hint = !ok && !result.stdout && toolHint(file);
  if (hint) return { ok, done: [], failed: [hint], problems: [] };
  let hints: readonly string[] = [];
  if (!ok) {
    const { addonHints } = await import('../../../tools/kubectl/advice/addon-hints.ts');
    hints = await addonHints({ fetch, realCluster }, args, result.stderr);
  }
  return {
    ok,
    done: linesOf(result.stdout),
    failed: [...linesOf(result.stderr), ...hints],
    problems: folder ? [] : await problemsOf(file.text, ok, refusals),
    ...(folder && { command: `kubectl ${command.map(shellQuote).join(' ')}` }),
  };
}

function linesOf(text: string): string[] {
  return text.split('\n').filter((line) => line.trim() !== '');
}

/** Loads the advice module on demand, because it includes every schema. */
async function problemsOf(
  text: string,
  succeeded: boolean,
  refusals: { refusal: Refusal; body: string }[],
): Promise<Mistake[]> {
  if (!succeeded) return (await import('../../../tools/kubectl/advice/advise.ts')).advise(text, refusals);
  return typographicQuotes.test(text)
    ? (await import('../../../tools/kubectl/advice/index.ts')).findLikelyMistakes(text)
    : [];
}
