// Every test drives a cluster of processes, which mostly waits. The tests of OutageCollection run one at a time, after the others.
[assembly: CollectionBehavior(MaxParallelThreads = 3)]
[assembly: TestCollectionOrderer("Quorate.Tests.EndToEnd.Labs.LongestFirst", "Quorate.Tests.EndToEnd")]
