// Converts between an image's configuration and the forms that instructions and containers use.

import type { DockerConfig } from '../image-store/oci-image.ts';
import { jsonArray, splitAssignment } from './words.ts';

export const environmentOf = ({ Env }: DockerConfig) =>
  new Map((Env ?? []).map(splitAssignment).map(([name, value = '']) => [name, value]));

export const formatEnvironment = (variables: Iterable<[string, string]>): string[] =>
  [...new Map(variables)].map(([name, value]) => `${name}=${value}`);

export const commandOf = (text: string, { Shell }: DockerConfig): string[] =>
  jsonArray(text) ?? [...(Shell ?? ['/bin/sh', '-c']), text];
