// The real kubectl against a fresh control plane over HTTPS: each command's output is upstream's.

import { findKubectl134 } from '../../../src/kubernetes/api/testing/real-kubectl.ts';
import { clusterChapters } from './cluster-commands.ts';
import { objectChapters } from './object-commands.ts';
import { laterChapters, setChapters } from './set-commands.ts';
import { useKubectl, walkThrough } from './steps.ts';

const found = findKubectl134();
const binary = found.path ?? '';

walkThrough(
  useKubectl(binary),
  { ...objectChapters, ...setChapters, ...clusterChapters, ...laterChapters },
  found.missing,
);
