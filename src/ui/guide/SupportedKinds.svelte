<!-- A searchable list of supported kinds and ignored fields, as in docs/reference/differences.md. Loaded on demand. -->
<script lang="ts">
  import type { fieldList, kindList } from '../../kubernetes/api/support/list.ts';

  let areas = $state.raw<ReturnType<typeof kindList>>([]);
  let fields = $state.raw<ReturnType<typeof fieldList>>([]);
  let query = $state('');

  async function load(event: Event) {
    if (!(event.currentTarget as HTMLDetailsElement).open || areas.length > 0) return;
    const list = await import('../../kubernetes/api/support/list.ts');
    areas = list.kindList();
    fields = list.fieldList();
  }

  const word = $derived(query.trim().toLowerCase());
  const matchesQuery = (...texts: string[]) => texts.some((text) => text.toLowerCase().includes(word));
  const shownAreas = $derived(
    areas
      .map(({ area, rows }) => ({
        area,
        rows: rows.filter(({ kind, group, text }) => matchesQuery(kind, group, text)),
      }))
      .filter(({ rows }) => rows.length > 0),
  );
  const shownFields = $derived(fields.filter(({ kind, field, missing }) => matchesQuery(kind, field, missing)));
</script>

<details ontoggle={load}>
  <summary>Supported resource kinds</summary>
  {#if areas.length > 0}
    <input
      type="search"
      bind:value={query}
      placeholder="StatefulSet, volumes, …"
      aria-label="Search kinds and fields"
    />
    {#each shownAreas as { area, rows } (area)}
      <h4 class="text-muted">{area}</h4>
      <ul>
        {#each rows as { kind, group, actedOn, text } (kind + group)}
          <li class={{ missing: !actedOn }}><b translate="no">{kind}</b> <span>{text}</span></li>
        {/each}
      </ul>
    {/each}
    {#if shownFields.length > 0}
      <h4 class="text-muted">Fields that are stored but have no effect</h4>
      <ul>
        {#each shownFields as { kind, field, missing } (kind + field)}
          <li class="missing">
            <b translate="no">{kind}</b> <code translate="no">{field}</code> <span>{missing}</span>
          </li>
        {/each}
      </ul>
    {/if}
    {#if shownAreas.length === 0 && shownFields.length === 0}<p>No matching kinds or fields.</p>{/if}
  {/if}
</details>

<style>
  details {
    margin-top: 18px;
  }

  summary {
    font-weight: 650;
    cursor: pointer;
  }

  input {
    width: 100%;
    margin-top: 10px;
    padding: 6px 10px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-m);
    background: var(--surface);
    color: var(--ink);
  }

  h4 {
    margin: 14px 0 4px;
    font-weight: 600;
  }

  li {
    padding: 4px 0;
    border-top: 1px solid var(--line);
    color: var(--ink-2);
    overflow-wrap: anywhere;
  }

  b {
    color: var(--ink);
    font-weight: 600;
  }

  .missing b {
    color: var(--waiting);
  }
</style>
