import type { JSX } from "preact";
import { Panel } from "../ui/controls.tsx";
import { Plot } from "./Plot.tsx";
import { plots } from "./plots.ts";
import type { MetricsHistory } from "./readings.ts";
import { labels } from "./labels.ts";

/** Rates and latencies over time. */
export function PlotsPanel({ track }: { readonly track: MetricsHistory }): JSX.Element {
  return (
    <Panel label={labels.plots.title} class="live-panel live-wide">
      <p class="live-note">{labels.plots.subtitle}</p>
      <div class="live-plots">
        {plots.map((spec) => (
          <Plot key={spec.title} spec={spec} dataPoints={track.dataPoints} />
        ))}
      </div>
    </Panel>
  );
}
