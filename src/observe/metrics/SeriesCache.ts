/**
 * Labelling a metric costs many times more than updating it, and a workflow uses the same few labels for every run. So
 * we keep the labelled metrics in a tree, with one level for each label.
 *
 * A labelled metric holds no values. It looks up its registry on every update, so dropping it loses nothing.
 */
import { Metric } from "effect"

export type NumericMetric = Metric.Metric<number, unknown>

/** A label without a value is left out. All labels of one metric must have the same names, in the same order. */
export type Labels = ReadonlyArray<readonly [name: string, value: string | undefined]>

interface Node {
  readonly children: Map<unknown, Node>
  series?: NumericMetric
}

/** An application may generate the names of its errors or workflows, so the cache is emptied at this size. */
const maxSeries = 10_000

export class SeriesCache {
  private readonly root: Node = { children: new Map() }
  private size = 0

  get(metric: NumericMetric, labels: Labels): NumericMetric {
    let node = childOf(this.root, metric)
    for (const label of labels) node = childOf(node, label[1])
    if (node.series !== undefined) return node.series
    if (++this.size % maxSeries === 0) this.root.children.clear()
    const attributes = labels.flatMap(([name, value]) => (value === undefined ? [] : [[name, value] as const]))
    node.series = Metric.withAttributes(metric, Object.fromEntries(attributes))
    return node.series
  }
}

const childOf = ({ children }: Node, key: unknown): Node =>
  children.get(key) ?? children.set(key, { children: new Map() }).get(key)!
