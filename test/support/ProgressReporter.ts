/**
 * A Vitest reporter that prints a line of progress at regular intervals, and each failure when it happens. Vitest's own
 * reporters show progress only in a terminal or with a line per file, and hold a failure back until its file has ended.
 */
import { basename } from "node:path"
import type { Reporter, TestCase, TestModule, TestSpecification, TestSuite } from "vitest/node"

export default class ProgressReporter implements Reporter {
  private readonly intervalMillis: number
  private readonly running = new Set<string>()
  private readonly counts = { files: 0, passed: 0, failed: 0 }
  private timer: NodeJS.Timeout | undefined

  constructor({ intervalMillis = 5000 }: { readonly intervalMillis?: number } = {}) {
    this.intervalMillis = intervalMillis
  }

  onTestRunStart(files: ReadonlyArray<TestSpecification>): void {
    this.timer = setInterval(() => this.printProgress(files.length), this.intervalMillis).unref()
  }

  onTestModuleQueued(file: TestModule): void {
    this.running.add(file.moduleId)
  }

  onTestCaseResult(test: TestCase): void {
    const result = test.result()
    if (result.state === "passed") this.counts.passed++
    if (result.state === "failed")
      this.reportErrors(`${test.module.relativeModuleId} > ${test.fullName}`, result.errors)
  }

  onTestSuiteResult(suite: TestSuite): void {
    this.reportErrors(`${suite.module.relativeModuleId} > ${suite.fullName}`, suite.errors())
  }

  onTestModuleEnd(file: TestModule): void {
    this.running.delete(file.moduleId)
    this.counts.files++
    this.reportErrors(file.relativeModuleId, file.errors())
  }

  onTestRunEnd(): void {
    clearInterval(this.timer)
  }

  private reportErrors(name: string, [error]: ReadonlyArray<{ readonly message: string }>): void {
    if (error === undefined) return
    this.counts.failed++
    console.log(`FAILED: ${name}\n  ${error.message}`)
  }

  /** Names the file that has been running longest, because that is where to look if the tests hang. */
  private printProgress(totalFiles: number): void {
    const { failed, files, passed } = this.counts
    const [oldest] = this.running
    const running = oldest === undefined ? "" : `, running ${basename(oldest)}`
    console.log(`tests: ${files}/${totalFiles} files, ${passed + failed} tests, failures: ${failed}${running}`)
  }
}
