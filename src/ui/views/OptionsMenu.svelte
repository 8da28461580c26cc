<!-- The cluster pane's menu: display options, and adding and removing nodes. -->
<script lang="ts">
  import { messageOf } from '../../base/lib/errors.ts';
  import type { NodePool } from '../../cluster/cluster.ts';
  import Icon from '../common/Icon.svelte';
  import Menu from '../common/Menu.svelte';
  import { useFeatures } from '../state/features.ts';

  let { asText = $bindable() }: { asText: boolean } = $props();
  const { connection, layout } = useFeatures();
  const small = { memory: '256Mi' };
  /** Incremented after a removal, to recompute the menu's items. */
  let removalAttempts = $state(0);

  async function remove(pool: NodePool, name: string) {
    const question =
      `Remove ${name}? Its pods stop immediately, and their controllers replace them after about a minute. ` +
      `To evict them first, run kubectl drain ${name}.`;
    if (!confirm(question)) return;
    await pool.remove().catch((error) => alert(`${name} could not be removed: ${messageOf(error)}`));
    removalAttempts++;
  }

  function nodeItems(pool: NodePool) {
    void removalAttempts;
    const last = connection.processesNow.findLast(({ role }) => role === 'node')?.name ?? 'a node';
    const whyNotAdd = pool.whyNot('add');
    const whyNotRemove = pool.whyNot('remove');
    return [
      {
        label: 'Add a node',
        separated: true,
        note: whyNotAdd ?? 'Joins the cluster automatically',
        disabled: whyNotAdd !== undefined,
        action: () => void pool.add(),
      },
      {
        label: 'Add a small node',
        note: whyNotAdd ?? `${small.memory} of memory, to try out Pending pods and evictions`,
        disabled: whyNotAdd !== undefined,
        action: () => void pool.add({ resources: small }),
      },
      {
        label: `Remove ${last}`,
        note: whyNotRemove ?? 'Shuts it down and deletes the Node',
        disabled: whyNotRemove !== undefined,
        action: () => void remove(pool, last),
      },
    ];
  }

  function toggleControls() {
    layout.allControls = !layout.allControls;
    layout.save();
  }

  const items = $derived([
    { label: 'Show as text', toggle: true, checked: asText, action: () => (asText = !asText) },
    {
      label: 'Show all controls',
      note: 'Search, zoom, namespace filter and more',
      toggle: true,
      checked: layout.allControls,
      action: toggleControls,
    },
    ...(connection.cluster?.nodePool && !connection.past ? nodeItems(connection.cluster.nodePool) : []),
  ]);
</script>

<Menu label="Options" class="btn" {items}>Options<Icon name="down" size={12} /></Menu>
