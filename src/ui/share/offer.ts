// Reads a link, file or fork for the dialog that confirms it. Nothing is stored or run.

import { hexOf } from '../../base/lib/encoding/bytes.ts';
import { lessonStatesIn } from '../../cluster/learner/lesson-state.ts';
import { sittingIn } from '../../cluster/learner/sitting.ts';
import { dockerClusterOf } from '../../cluster/sandbox/kinds.ts';
import { type SandboxContent, unpackSandbox } from '../../cluster/sandbox/sandbox-file.ts';
import { DamagedSandboxError, type SandboxRecipe } from '../../cluster/sandbox/sandbox-recipe.ts';
import { currentSandbox } from '../../cluster/storage/index.ts';
import { type LearnerData, learnerDataOf } from '../../cluster/storage/operations.ts';
import { titleFrom } from '../sandboxes/format.ts';
import { contentsOf, mainObjectOf, manifestsOf, type Origin, omissionsOf } from './contents.ts';

export interface Offer {
  file: Blob;
  origin: Origin;
  /** Suggested for the new sandbox. */
  title: string;
  /** A link's digest, by which the sandboxes made from it are found. */
  source: string | undefined;
  /** The learner's data in a saved file. */
  data: LearnerData;
  /** Whether it is a saved file with an exam that is not marked yet. */
  hasExam: boolean;
  /** Whether it is a saved file in which a lesson has begun. */
  hasLesson: boolean;
  note: string;
  sentences: string[];
  omissions: string[];
  /** All its YAML, for review. */
  manifests: string;
}

const digestBytes = 16;
/** The title of an earlier fork, which captures the title of its original. */
const forkTitle = /^Fork of (?<original>.*) at \d\d:\d\d.*$/;

function titleOf(content: SandboxContent | SandboxRecipe, file: Blob, origin: Origin): string {
  if (origin === 'fork' && 'kept' in content) {
    const original = currentSandbox.title.replace(forkTitle, '$<original>');
    const hoursAndMinutes = new Date(content.now).toISOString().slice(11, 16);
    return `Fork of ${original} at ${hoursAndMinutes}`;
  }
  if ('note' in content && content.note.trim()) return content.note;
  if (file instanceof File) return file.name.replace(/\.sandbox$/i, '');
  const object = 'note' in content && mainObjectOf(content);
  return object ? `Shared ${object}` : '';
}

export async function readOffer(file: Blob, origin: Origin): Promise<Offer> {
  const content = await unpackSandbox(file).catch((error) => {
    if (origin !== 'link' || !(error instanceof DamagedSandboxError)) throw error;
    throw new Error(
      'The link is truncated or corrupted. Ask the sender for a new link, or for a file from “Share this cluster”.',
    );
  });
  // Web Crypto is missing over plain HTTP.
  const digest = origin === 'link' && (await crypto.subtle?.digest('SHA-256', await file.arrayBuffer()));
  const sitting = origin === 'fork' ? undefined : sittingIn(content);
  const settings = 'kept' in content && origin !== 'fork' ? content.kept : {};
  return {
    file,
    origin,
    title: titleFrom(titleOf(content, file, origin)) || 'Shared cluster',
    source: digest ? hexOf(new Uint8Array(digest, 0, digestBytes)) : undefined,
    data: learnerDataOf(settings),
    hasLesson: !sitting && lessonStatesIn(settings).some(([, { started }]) => started),
    hasExam: Boolean(sitting?.paper && !sitting.isMarked),
    note: 'note' in content ? content.note : '',
    sentences: contentsOf(content),
    omissions: omissionsOf(content, origin, origin === 'fork' && dockerClusterOf(currentSandbox) !== undefined),
    manifests: 'kept' in content ? '' : manifestsOf(content),
  };
}
