// Finds the test files that start a Docker Engine.

import { withImporters } from './imports.ts';

const testEngine = 'src/nodes/docker/testing/engine.ts';

export function dockerTestFiles(sources: Map<string, string>) {
  const files = withImporters(sources, [testEngine]);
  return {
    integration: files.filter((file) => file.endsWith('.integration.test.ts')),
    conformance: files.filter((file) => file.startsWith('test/conformance/') && file.endsWith('.test.ts')),
    specs: files.filter((file) => file.endsWith('.spec.ts')),
  };
}
