using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.Playwright;
using Quorate.Contracts.Views;

namespace Quorate.Tests.EndToEnd.Dashboard;

/// <summary>A browser tab. A script error, an alert, a CSP violation or a request to another host fails the test.</summary>
internal sealed class Tab(IPage page) : IAsyncDisposable
{
    public const int TimeoutMilliseconds = 30_000;

    private const int Width = 1280, Height = 800, PhoneWidth = 375;

    private readonly ConcurrentQueue<string> _faults = [];
    private TaskCompletionSource<IDialog>? _question;

    public IPage Page => page;

    /// <summary>How often the document was loaded.</summary>
    public int Loads { get; private set; }

    /// <summary>Opens the only tab of a new browser profile.</summary>
    public static async Task<Tab> OpenAsync(IBrowser browser, string address) => await OpenAsync(
        await browser.NewContextAsync(new() { ViewportSize = new() { Width = Width, Height = Height }, Locale = "en-US" }), address);

    /// <summary>Opens another tab in the same profile.</summary>
    public Task<Tab> OpenAnotherAsync() => OpenAsync(page.Context, new Uri(page.Url).GetLeftPart(UriPartial.Authority));

    private static async Task<Tab> OpenAsync(IBrowserContext profile, string address)
    {
        IPage page = await profile.NewPageAsync();
        Tab tab = new(page);
        page.SetDefaultTimeout(TimeoutMilliseconds);
        page.Load += (_, _) => tab.Loads++;
        page.PageError += (_, error) => tab._faults.Enqueue(error);
        page.Dialog += (_, dialog) => tab.FailIf(tab._question?.TrySetResult(dialog) != true, $"{dialog.Type}: {dialog.Message}");
        page.Console += (_, line) => tab.FailIf(line.Text.Contains("Content Security Policy", StringComparison.Ordinal), line.Text);
        page.Request += (_, request) => tab.FailIf(!request.Url.StartsWith($"{address}/", StringComparison.Ordinal), request.Url);
        page.Response += (_, response) => tab.FailIf(response.Status == 500, $"500 from {response.Url}");
        await page.GotoAsync(address);
        return tab;
    }

    public async Task SignInAsync(string token)
    {
        await page.GetByLabel("API token").FillAsync(token);
        await page.Keyboard.PressAsync("Enter");
    }

    public Task ExpectAsync(string selector, string text) =>
        Assertions.Expect(page.Locator(selector).First).ToContainTextAsync(text, new() { UseInnerText = true });

    public Task ExpectCountAsync(string selector, int count) => Assertions.Expect(page.Locator(selector)).ToHaveCountAsync(count);

    /// <summary>The list of problems has the warnings and critical findings of this report, and no others.</summary>
    public async Task ExpectProblemsOfAsync(string doctorJson)
    {
        FindingView[] problems = [.. JsonSerializer.Deserialize<DoctorView>(doctorJson, JsonSerializerOptions.Web)!.Findings
            .Where(finding => finding.Severity is "critical" or "warning")];
        Assert.Contains(problems, problem => problem.Code == "node-loss");
        await ExpectCountAsync("#problems li", problems.Length);
        foreach (FindingView problem in problems)
        {
            await Assertions.Expect(page.Locator("#problems li", new() { HasText = problem.Text })).ToContainTextAsync(problem.Code!);
        }
    }

    public Task FollowAsync(string link, string within = "body") =>
        page.Locator(within).GetByRole(AriaRole.Link, new() { Name = link, Exact = true }).First.ClickAsync();

    public Task PressAsync(string button, string within = "#app") =>
        page.Locator(within).GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();

    /// <summary>Presses a button that makes the browser ask a question, and accepts its default.</summary>
    public async Task PressAndAcceptAsync(string button, string within)
    {
        _question = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task pressed = PressAsync(button, within);
        IDialog question = await _question.Task.WaitAsync(TimeSpan.FromMilliseconds(TimeoutMilliseconds));
        await Task.WhenAll(question.AcceptAsync(question.DefaultValue), pressed);
    }

    /// <summary>Opens a command's preview, checks its text, confirms it and waits for success.</summary>
    public async Task CommandAsync(string button, string preview, string within = "#app")
    {
        await PressAsync(button, within);
        await ExpectAsync("dialog", preview);
        await PressAsync(button, "dialog");
        await ExpectCountAsync("dialog[open]", 0);
    }

    /// <summary>Checks that the open dialog needs the operator's assertion, and gives it and the confirmation by keyboard.</summary>
    public async Task AssertAndConfirmAsync(string assertion)
    {
        await ExpectAsync("#assertion", assertion);
        await ExpectCountAsync("#confirm:disabled", 1);
        await page.Locator("#assert").PressAsync("Space");
        await page.Locator("#confirm:enabled").PressAsync("Enter");
        await ExpectCountAsync("dialog[open]", 0);
    }

    /// <summary>Adds a resource to the form of a new service, and types its required parameters in order.</summary>
    public async Task AddResourceAsync(string type, params string[] values)
    {
        await page.GetByLabel("Resource type").SelectOptionAsync(type);
        await page.Locator("#add-resource").PressAsync("Enter");
        await ExpectCountAsync($"[aria-label='Resource {type}'] input:focus", 1);
        foreach (string value in values)
        {
            await page.Keyboard.InsertTextAsync(value);
            await page.Keyboard.PressAsync("Tab");
        }
    }

    /// <summary>Changes the text in the configuration editor and requests its preview.</summary>
    public async Task EditAsync(string oldText, string newText)
    {
        ILocator editor = page.GetByLabel("cluster.conf");
        await editor.FillAsync((await editor.InputValueAsync()).Replace(oldText, newText, StringComparison.Ordinal));
        await PressAsync("Validate and preview");
    }

    public async Task ApplyAsync()
    {
        await page.Locator("#apply").ClickAsync();
        await ExpectCountAsync("#review:empty", 1);
    }

    /// <summary>Restores the first configuration.</summary>
    public async Task RollBackAsync()
    {
        await FollowAsync("Configuration");
        await FollowAsync("Version 1");
        await PressAsync("Preview rollback");
        await ApplyAsync();
    }

    /// <summary>Checks that the page fits a phone, and saves pictures if <c>QUORATE_SCREENSHOTS</c> names a directory.</summary>
    public async Task CheckLayoutAsync(string name)
    {
        await SaveAsync(name, ColorScheme.Light);
        await SaveAsync($"{name}-dark", ColorScheme.Dark);
        await page.SetViewportSizeAsync(PhoneWidth, Height);
        await SaveAsync($"{name}-phone", ColorScheme.Light);
        FailIf(await page.EvaluateAsync<int>("document.documentElement.scrollWidth") > PhoneWidth, $"{name} is wider than a phone");
        await page.SetViewportSizeAsync(Width, Height);
    }

    public async ValueTask DisposeAsync()
    {
        await (page.Context.Pages.Count > 1 ? page.CloseAsync() : page.Context.CloseAsync());
        Assert.True(_faults.IsEmpty, string.Join('\n', _faults));
    }

    public async Task SaveAsync(string name, ColorScheme scheme, bool isFullPage = true)
    {
        if (Environment.GetEnvironmentVariable("QUORATE_SCREENSHOTS") is { Length: > 0 } directory)
        {
            await page.EmulateMediaAsync(new() { ColorScheme = scheme });
            await page.ScreenshotAsync(new() { Path = Path.Combine(Labs.Lab.Root, directory, $"{name}.png"), FullPage = isFullPage });
        }
    }

    private void FailIf(bool isFault, string text)
    {
        if (isFault)
        {
            _faults.Enqueue(text);
        }
    }
}
