using Vigil.Tests.Support;

namespace Vigil.Tests.Impl.Server.Ui;

/// <summary>What a user does and sees at <c>/ui</c>.</summary>
internal static class UiSteps
{
    /// <summary>Sets the text of a field.</summary>
    public static Task TypeAsync(Browser browser, string field, string text) =>
        browser.EvaluateAsync($"document.getElementById('{field}').value = '{text}'");

    /// <summary>Clicks the item of the tree that has this name, as soon as it exists.</summary>
    public static Task SelectAsync(Browser browser, string name) =>
        ClickElementAsync(browser, $"document.querySelector('[aria-label=\"{name}\"] > .row')");

    /// <summary>Presses a key in the tree, and waits until the item with this name has the focus.</summary>
    public static async Task MoveAsync(Browser browser, string key, string name)
    {
        await browser.PressAsync(key);
        await browser.EvaluateAsync(Until($"document.activeElement.ariaLabel === '{name}'"));
    }

    public static async Task LogInAsync(Browser browser, string user, string password)
    {
        await browser.EvaluateAsync(Until("document.getElementById('login').open"));
        await browser.EvaluateAsync($"document.getElementById('name').value = '{user}'");
        await browser.EvaluateAsync($"document.getElementById('password').value = '{password}'");
        await ClickAsync(browser, "Log in");
    }

    /// <summary>Clicks the button with this text as soon as it is visible.</summary>
    public static Task ClickAsync(Browser browser, string text) => ClickElementAsync(
        browser,
        "[...document.querySelectorAll('button')]"
        + $".find(button => button.innerText === '{text}' && button.checkVisibility())");

    /// <summary>Waits until a part of the page contains all these words.</summary>
    public static async Task ShowsAsync(Browser browser, string part, params string[] words)
    {
        foreach (var word in words)
        {
            await browser.EvaluateAsync(Until($"document.getElementById('{part}')?.innerText.includes('{word}')"));
        }
    }

    /// <summary>An expression for a promise of the first truthy value of a condition.</summary>
    public static string Until(string condition) =>
        "new Promise((done, fail) => { const begin = Date.now(); (function look() {"
        + $" const found = {condition}; if (found) done(found);"
        + $" else if (Date.now() - begin < {Hang.Milliseconds}) setTimeout(look, 20);"
        + " else fail(new Error('It never came, but: ' + document.body.innerText)); })(); })";

    /// <summary>Finds and clicks an element in one turn, so that no refresh can replace it in between.</summary>
    private static Task ClickElementAsync(Browser browser, string element) =>
        browser.EvaluateAsync($"{Until(element)}.then(found => found.click())");
}
