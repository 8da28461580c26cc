<!-- The replay of an explored run, beside the run without faults. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { Names, noRandomNames } from '../../experiments/explore/oracle/names.ts';
  import { coverageSentences, failureSentences, headline } from '../../experiments/explore/text/report-text.ts';
  import ReplayDialog from '../replay/ReplayDialog.svelte';
  import { useFeatures } from '../state/features.ts';

  const { dialogs } = useFeatures();
  const { program, scenario, report, replay, baseline } = untrack(() => dialogs.exploreReplay!);
  const { failure } = report;
  const sentences = failure ? failureSentences(failure, report.changes) : coverageSentences(report);

  /** An object that the failing run never had is known only from the run without faults. */
  function missingObject() {
    if (replay.culprit?.object || failure?.violation.type !== 'differentState') return undefined;
    const [difference] = failure.violation.differences;
    const names = new Names(noRandomNames);
    return baseline?.changes.find(({ object, deleted }) => {
      names.observe(object, deleted);
      return names.identityOf(object) === difference?.object;
    })?.object;
  }
</script>

<ReplayDialog
  title="Replay of {program}"
  failure={failure && headline(report)}
  summary={sentences.join(' ')}
  source={scenario.source}
  {replay}
  {baseline}
  missing={missingObject()}
  onclose={() => (dialogs.exploreReplay = undefined)}
/>
