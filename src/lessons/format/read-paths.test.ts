import { expect, test } from 'vitest';
import { parseActions } from './actions.ts';
import { pathsReadBy } from './read-paths.ts';

test.each<[string, string[]]>([
  ['until a answer sh kubectl logs deploy/web | grep -m 1 -o index.js', []],
  ['answer a index.js', []],
  ['kubectl exec web -- tail -f index.js', []],
  ["sh echo 'a; cat index.js' > index.js", []],
  ['kubectl patch deploy/web --patch-file patch.yaml', ['patch.yaml']],
  ['kubectl create secret tls a --cert=tls.crt --key=tls.key', ['tls.crt', 'tls.key']],
  ['linux sh docker build -t shop shop', ['shop']],
  ['kubectl apply -k base', ['base']],
  ['kubectl create configmap a --from-file=main=index.js', ['index.js']],
  ['sh grep a.b "index.js" && wc < Dockerfile', ['index.js', 'Dockerfile']],
  ['sh echo $(jq -r .name node.json); ./run.sh', ['node.json', './run.sh']],
])('%s reads %j', (text, paths) => {
  expect(parseActions({ name: 'steps.txt', text }).flatMap(pathsReadBy)).toEqual(paths);
});
