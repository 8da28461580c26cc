// Reads what a figure's URL asks for.

import { isPresetSlot, presets } from '../../cluster/sandbox/presets.ts';
import { packSandbox, unpackSandbox } from '../../cluster/sandbox/sandbox-file.ts';
import { DamagedSandboxError, type SandboxRecipe } from '../../cluster/sandbox/sandbox-recipe.ts';
import { sentenceOf } from '../sandboxes/format.ts';
import { linkTo, sandboxIn } from '../share/link.ts';
import { addressOf, parts, partsIn, viewIn, wordsIn } from '../state/parts.ts';
import { isViewId, viewIds } from '../state/view-ids.ts';
import { exampleFor } from './examples.ts';

export interface FigureRequest {
  recipe: SandboxRecipe;
  isExample: boolean;
  caption: string;
  /** Offers the same recipe as a new sandbox, in the full page. */
  pageUrl: string;
}

async function readLink(file: Blob): Promise<SandboxRecipe> {
  const content = await unpackSandbox(file).catch((error) => {
    throw new Error(error instanceof DamagedSandboxError ? 'The link is truncated or corrupted.' : sentenceOf(error));
  });
  if ('kept' in content) throw new Error('The link holds a saved sandbox. Create one with “Share this cluster”.');
  return content;
}

function presetConfig(name: string | null) {
  if (!name) return undefined;
  if (isPresetSlot(name)) return presets[name].config();
  throw new Error(
    `There is no preset “${name}”. Use a link from “Share this cluster”, or one of: ${Object.keys(presets).join(', ')}.`,
  );
}

/** Rejects with a message for the reader. */
export async function readRequest({ href, search, searchParams, hash }: URL): Promise<FigureRequest> {
  const unknown = wordsIn(search).find((word) => word && !isViewId(word) && !Object.hasOwn(parts, word));
  if (unknown) throw new Error(`There is no view “${unknown}”. The views are: ${viewIds.join(', ')}.`);
  const view = viewIn(search);
  const defaultParts = partsIn('');
  const page = addressOf(href, defaultParts, view);
  const file = sandboxIn(hash);
  if (file) {
    const recipe = await readLink(file);
    return { recipe, isExample: false, caption: recipe.note, pageUrl: page };
  }
  if (hash) throw new Error('The link is not a shared cluster: it must have “#sandbox=”.');
  const { recipe, caption } = exampleFor(view, presetConfig(searchParams.get('cluster')));
  return {
    recipe,
    isExample: true,
    caption: partsIn(search).includes('picture') ? caption : '',
    pageUrl: await linkTo(await packSandbox(recipe), page),
  };
}
