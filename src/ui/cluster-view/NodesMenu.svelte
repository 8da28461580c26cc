<!-- Menu for adding and removing nodes. -->
<script lang="ts">
  import type { NodePool } from '../../cluster/cluster.ts';
  import { messageOf } from '../../lib/errors.ts';
  import Icon from '../common/Icon.svelte';
  import Menu from '../common/Menu.svelte';
  import { useWorkspace } from '../state/workspace.svelte.ts';

  let { pool }: { pool: NodePool } = $props();
  const page = useWorkspace();
  const small = { memory: '256Mi' };
  let tries = $state(0);

  async function remove(name: string) {
    if (!confirm(`Remove ${name}? Its pods stop immediately, and their controllers replace them after about a minute. To evict them first, run kubectl drain ${name}.`)) return;
    await pool.remove().catch((error) => alert(`${name} could not be removed: ${messageOf(error)}`));
    tries++;
  }

  const items = $derived.by(() => {
    void tries;
    const last = page.processesNow.findLast(({ role }) => role === 'node')?.name ?? 'a node';
    const [noMore, noFewer] = [pool.whyNot('add'), pool.whyNot('remove')];
    return [
      { label: 'Add a node', note: noMore ?? 'Joins the cluster automatically', disabled: noMore !== undefined, action: () => void pool.add() },
      { label: 'Add a small node', note: noMore ?? `${small.memory} of memory, to try out Pending pods and evictions`, disabled: noMore !== undefined, action: () => void pool.add({ resources: small }) },
      { label: `Remove ${last}`, note: noFewer ?? 'Shuts it down and deletes the Node', disabled: noFewer !== undefined, action: () => void remove(last) },
      { label: 'Add-ons…', note: 'Gateway API, Knative Serving and others', action: () => (page.addonsOpen = true) },
    ];
  });
</script>

<Menu label="Nodes: add or remove" class="btn nodes" {items}><Icon name="plus" size={14} />Nodes</Menu>
