using Vigil.Tests.Support;

namespace Vigil.Tests.Impl.Server.Ui;

/// <summary>What a user does and sees at <c>/ui</c>.</summary>
internal static class UiSteps
{
    /// <summary>Sets the text of a field.</summary>
    public static Task TypeAsync(Browser browser, string field, string text) =>
        browser.EvaluateAsync($"document.getElementById('{field}').value = '{text}'");

    /// <summary>Clicks the item of the tree that has this name, as soon as it exists.</summary>
    public static async Task SelectAsync(Browser browser, string name)
    {
        var row = $"document.querySelector('[aria-label=\"{name}\"] > .row')";
        await browser.EvaluateAsync(Until(row));
        await browser.EvaluateAsync($"{row}.click()");
    }

    public static async Task LogInAsync(Browser browser, string user, string password)
    {
        await browser.EvaluateAsync(Until("document.getElementById('login').open"));
        await browser.EvaluateAsync($"document.getElementById('name').value = '{user}'");
        await browser.EvaluateAsync($"document.getElementById('password').value = '{password}'");
        await ClickAsync(browser, "Log in");
    }

    /// <summary>Clicks the button with this text as soon as it is visible.</summary>
    public static async Task ClickAsync(Browser browser, string text)
    {
        var button = "[...document.querySelectorAll('button')]"
            + $".find(button => button.innerText === '{text}' && button.checkVisibility())";
        await browser.EvaluateAsync(Until(button));
        await browser.EvaluateAsync($"{button}.click()");
    }

    /// <summary>Waits until a part of the page contains all these words.</summary>
    public static async Task ShowsAsync(Browser browser, string part, params string[] words)
    {
        foreach (var word in words)
        {
            await browser.EvaluateAsync(Until($"document.getElementById('{part}')?.innerText.includes('{word}')"));
        }
    }

    public static string Until(string condition) =>
        "new Promise((done, fail) => { const begin = Date.now(); (function look() {"
        + $" if ({condition}) done(); else if (Date.now() - begin < 20000) setTimeout(look, 20);"
        + " else fail(new Error('It never came, but: ' + document.body.innerText)); })(); })";
}
