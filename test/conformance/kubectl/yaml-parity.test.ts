// Checks the expected values of the YAML cases against real kubectl.

import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { findKubectl134 } from '../../../src/kubernetes/api/testing/real-kubectl.ts';
import { yamlCases } from '../../../src/kubernetes/api/testing/yaml-cases.ts';
import { parseDocuments } from '../../../src/tools/kubectl/resource/documents.ts';

const kubectl = findKubectl134();

skipIf(kubectl.missing).describe('YAML as kubectl reads it', () => {
  test.each([...yamlCases, ['v: |\n  no final newline', 'no final newline\n']])('%j', (text, value) => {
    const input = `apiVersion: test.example/v1\nkind: Sample\nmetadata: {name: a}\n${text}`;
    const real = execFileSync(kubectl.path!, ['label', '--local', '-f-', 'a=b', '-ojson'], { input, encoding: 'utf8' });
    expect(JSON.parse(real).v).toEqual(value);
    expect(parseDocuments(input, 'STDIN')[0]).toHaveProperty('v', value);
  });
});
